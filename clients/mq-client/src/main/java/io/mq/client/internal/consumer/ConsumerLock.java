package io.mq.client.internal.consumer;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The lock for the consumer state that the event loop and the application's threads share. It also wakes waiting
 * threads when the state changes.
 *
 * <p>Thread-safe.
 */
public final class ConsumerLock {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private Runnable onChange = () -> {};

    public <T> T get(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    public void run(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Runs the action under the lock, wakes all waiting threads, and then runs the change callback. */
    void change(Runnable action) {
        Runnable listener = get(() -> {
            action.run();
            changed.signalAll();
            return onChange;
        });
        listener.run();
    }

    /** Sets a callback that runs outside the lock after every change. */
    void onChange(Runnable listener) {
        run(() -> onChange = listener);
    }

    /** Waits until the condition is true or the timeout expires. Returns the remaining nanoseconds. */
    long await(BooleanSupplier isDue, long nanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = nanos;
            while (left > 0 && !isDue.getAsBoolean()) {
                left = changed.awaitNanos(left);
            }
            return left;
        } finally {
            lock.unlock();
        }
    }
}
