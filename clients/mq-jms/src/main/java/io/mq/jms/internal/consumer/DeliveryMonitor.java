package io.mq.jms.internal.consumer;

import io.mq.jms.internal.client.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The monitor on which a session's threads wait: receive calls and the listener thread for the connection to start,
 * and {@code stop} and {@code close} for the deliveries in progress.
 *
 * <p>Thread-safe. The client's event loop calls {@link #signal}, so nothing may block while it holds the lock.
 */
final class DeliveryMonitor {
    private volatile boolean isStarted;

    /** Counts the signals, so that a thread notices one that came before it began to wait. */
    private volatile long signals;

    /** Counts starts and stops, so that a receive call notices a stop even if a start has followed it. */
    private volatile long changes;

    /** The consumers that are in a receive call. */
    private final List<MqConsumer> receiving = new ArrayList<>();

    /** The consumer whose listener is running, or null. */
    private MqConsumer listening;

    boolean isStarted() {
        return isStarted;
    }

    synchronized void setStarted(boolean started) {
        changes++;
        isStarted = started;
        signal();
    }

    long changes() {
        return changes;
    }

    long signals() {
        return signals;
    }

    /** Makes all waiting threads check their conditions again. */
    synchronized void signal() {
        signals++;
        notifyAll();
    }

    synchronized void enterReceive(MqConsumer consumer) {
        receiving.add(consumer);
    }

    synchronized void exitReceive(MqConsumer consumer) {
        receiving.remove(consumer);
        notifyAll();
    }

    synchronized boolean tryEnterListener(MqConsumer consumer) {
        listening = isStarted && !consumer.isClosing() ? consumer : null;
        return listening != null;
    }

    synchronized void exitListener() {
        listening = null;
        notifyAll();
    }

    void awaitListener() {
        awaitUninterruptibly(() -> listening == null || isStarted);
    }

    void awaitIdle(MqConsumer consumer) {
        awaitUninterruptibly(() -> listening != consumer && !receiving.contains(consumer));
    }

    /** Returns whether the condition became true in time. */
    synchronized boolean await(BooleanSupplier condition, long nanos) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long left = nanos - (System.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    synchronized void awaitUninterruptibly(BooleanSupplier condition) {
        Threads.awaitUninterruptibly(this, condition);
    }
}
