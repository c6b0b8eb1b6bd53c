package io.mq.core.delivery;

import io.mq.batch.RecordCodec;
import io.mq.core.error.BrokerException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A subscriber with limited credit that records its deliveries and any violations of the subscriber contract. */
public final class RecordingSubscriber implements MessageSubscriber {

    private final AtomicInteger credit;
    private final AtomicBoolean isInCall = new AtomicBoolean();
    private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private volatile BrokerException end;
    private volatile Executor socket;

    public RecordingSubscriber(int credit) {
        this.credit = new AtomicInteger(credit);
    }

    public static RecordingSubscriber unlimited() {
        return new RecordingSubscriber(Integer.MAX_VALUE);
    }

    /** Sets the executor that serves the subscriber's socket. */
    RecordingSubscriber on(Executor itsSocket) {
        socket = itsSocket;
        return this;
    }

    @Override
    public Optional<Executor> socket() {
        return Optional.ofNullable(socket);
    }

    /** Adds credit. The caller must then resume the subscription. */
    public void grant(int more) {
        credit.addAndGet(more);
    }

    @Override
    public boolean isReady() {
        return credit.get() > 0;
    }

    @Override
    public void deliver(Delivery delivery) {
        enter();
        if (credit.getAndDecrement() <= 0) {
            violations.add("delivered although not ready: " + delivery);
        }
        if (end != null) {
            violations.add("delivered after the end: " + delivery);
        }
        deliveries.add(delivery);
        isInCall.set(false);
    }

    @Override
    public void end(BrokerException reason) {
        enter();
        if (end != null) {
            violations.add("ended twice");
        }
        end = reason;
        isInCall.set(false);
    }

    private void enter() {
        if (!isInCall.compareAndSet(false, true)) {
            violations.add("called by two threads at once");
        }
    }

    public List<Delivery> deliveries() {
        return List.copyOf(deliveries);
    }

    public List<String> payloads() {
        return deliveries.stream().map(RecordingSubscriber::payload).toList();
    }

    public List<Long> offsets() {
        return deliveries.stream().map(Delivery::offset).toList();
    }

    public static String payload(Delivery delivery) {
        return StandardCharsets.UTF_8
                .decode(RecordCodec.decode(delivery.record()).payload())
                .toString();
    }

    /** Returns the reason why the subscription ended, or null if it is still active. */
    public BrokerException end() {
        return end;
    }

    /** Returns the recorded violations of the subscriber contract. */
    public List<String> violations() {
        return violations;
    }
}
