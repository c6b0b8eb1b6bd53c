package io.mq.jms.internal.consumer;

import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Threads;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.destination.Source;
import io.mq.jms.internal.destination.Subscription;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The consumers of one session, and the thread that calls their listeners one at a time. Thread-safe. */
public final class Consumers {
    /** On a listener thread, the connection that it belongs to. */
    private static final ThreadLocal<ConnectionScope> LISTENER_OF = new ThreadLocal<>();

    final ConnectionScope scope;
    final Acknowledgements acknowledgements;
    final DeliveryMonitor monitor = new DeliveryMonitor();

    /** Counts the calls of {@link #resumeListeners}. */
    final AtomicLong resumptions = new AtomicLong();

    /** The consumers that are open or have unsettled messages. */
    private final List<MqConsumer> consumers = new CopyOnWriteArrayList<>();

    private volatile Thread listenerThread;
    private volatile boolean isClosing;

    public Consumers(ConnectionScope scope, Acknowledgements acknowledgements) {
        this.scope = scope;
        this.acknowledgements = acknowledgements;
    }

    public MqConsumer create(Destination destination, String selector, Subscription subscription) throws JMSException {
        String condition = selector == null || selector.isBlank() ? "" : selector;
        MqDestination from = MqDestination.from(destination);
        Optional<Source> reopened = ClosedConsumers.takeOver(this, from, condition);
        Source source = reopened.isPresent() ? reopened.get() : scope.sources().open(from, condition, subscription);
        MqConsumer consumer = new MqConsumer(this, source, reopened.isEmpty(), condition, subscription.noLocal());
        consumers.add(consumer);
        if (isClosing && !isListenerThread()) {
            consumer.close();
            throw JmsErrors.closed("session");
        }
        return consumer;
    }

    void remove(MqConsumer consumer) {
        consumers.remove(consumer);
    }

    synchronized void startListening() {
        if (listenerThread == null) {
            listenerThread = Threads.named("mq-jms-listener").newThread(this::dispatch);
            listenerThread.start();
        }
        monitor.signal();
    }

    /** Lets listeners continue that have paused because their transaction was full or had ended. */
    public void resumeListeners() {
        resumptions.incrementAndGet();
        monitor.signal();
    }

    public boolean isListenerThread() {
        return listenerThread == Thread.currentThread();
    }

    /** Returns whether the caller is a message listener of any session of the connection. */
    public static boolean isListenerOf(ConnectionScope connection) {
        return LISTENER_OF.get() == connection;
    }

    private void dispatch() {
        LISTENER_OF.set(scope);
        while (!isClosing) {
            long seen = monitor.signals();
            boolean hasDelivered = false;
            for (MqConsumer consumer : consumers) {
                monitor.awaitUninterruptibly(previousAcknowledgedOr(() -> isClosing));
                // An interrupt that one listener leaves behind must not fail the calls of the next.
                Thread.interrupted();
                hasDelivered |= !isClosing && consumer.tryDispatch();
            }
            if (!hasDelivered) {
                monitor.awaitUninterruptibly(() -> isClosing || monitor.signals() != seen);
            }
        }
    }

    /** Returns a condition that signals the monitor when the previous acknowledgement completes. */
    BooleanSupplier previousAcknowledgedOr(BooleanSupplier isCancelled) {
        CompletableFuture<?> previous = acknowledgements.previous();
        if (!previous.isDone()) {
            var _ = previous.thenRun(monitor::signal);
        }
        return () -> previous.isDone() || isCancelled.getAsBoolean();
    }

    /** Allows or prevents new deliveries, without waiting. */
    public void setStarted(boolean isStarted) {
        monitor.setStarted(isStarted && !isClosing);
    }

    public void awaitListener() {
        monitor.awaitListener();
    }

    /** Gives the prefetched messages of a stopped session to other consumers. */
    public void releasePrefetched() {
        consumers.forEach(MqConsumer::releasePrefetched);
        // If the connection was started again meanwhile, the listeners have to ask for messages anew.
        monitor.signal();
    }

    /** Ends all deliveries, and waits for those in progress. */
    public void endDeliveries() {
        isClosing = true;
        monitor.setStarted(false);
        monitor.awaitListener();
        consumers.forEach(MqConsumer::endDeliveries);
    }

    /** Closes all consumers, and waits until the broker has their settlements. */
    public void close() {
        consumers.forEach(MqConsumer::close);
    }
}
