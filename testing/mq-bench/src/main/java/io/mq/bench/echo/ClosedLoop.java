package io.mq.bench.echo;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * A closed-loop load generator. It keeps a fixed number of requests in flight, sends a new request for each response,
 * and counts the responses. An instance can run only once.
 */
abstract class ClosedLoop {

    private static final long POLL_MILLIS = 10;

    private final LongAdder responses = new LongAdder();
    private final Semaphore ended = new Semaphore(0);
    private volatile boolean isOver;
    private volatile Throwable failure;

    /** Starts the calls, sends the first requests and returns the number of calls. */
    abstract int start();

    /** Runs for the given duration, waits for in-flight requests and returns the responses per second. */
    final double run(Duration duration) throws IOException {
        long start = System.nanoTime();
        return run(() -> System.nanoTime() - start >= duration.toNanos());
    }

    /** Runs until {@code isEnough} returns true, waits for in-flight requests and returns the responses per second. */
    final double run(BooleanSupplier isEnough) throws IOException {
        long start = System.nanoTime();
        int calls = start();
        while (!isEnough.getAsBoolean() && failure == null) {
            sleepBriefly();
        }
        double rate = responses.sum() / ((System.nanoTime() - start) / 1e9);
        isOver = true;
        ended.acquireUninterruptibly(calls);
        if (failure != null) {
            throw new IOException("a call failed: " + failure, failure);
        }
        return rate;
    }

    private static void sleepBriefly() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the measurement has ended. Subclasses must then stop sending requests. */
    final boolean isOver() {
        return isOver;
    }

    final void countResponse() {
        responses.increment();
    }

    /** Stops the loop with a failure. Each call must still report its end through {@link #ended}. */
    final void failed(Throwable cause) {
        failure = cause;
    }

    /** Reports that one call has ended. */
    final void ended() {
        ended.release();
    }
}
