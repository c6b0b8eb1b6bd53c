package io.mq.bench.peers.broker;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** Counts acknowledged messages and remembers the first failure. */
public final class Acknowledgements {

    private static final long POLL_MILLIS = 1;

    private final LongAdder acknowledged = new LongAdder();
    private volatile Throwable failure;

    public void acknowledged() {
        acknowledged.increment();
    }

    public void acknowledged(int messages) {
        acknowledged.add(messages);
    }

    /** @param cause the failure, or null if the message was acknowledged */
    public void completed(Throwable cause) {
        if (cause == null) {
            acknowledged();
        } else {
            failed(cause);
        }
    }

    public void failed(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    public long count() {
        return acknowledged.sum();
    }

    /** @throws IOException if any message has failed */
    public void check() throws IOException {
        if (failure != null) {
            throw new IOException("a message was not acknowledged: " + failure, failure);
        }
    }

    /** Waits until the given number of messages has been acknowledged. */
    public void await(long messages, Duration timeout) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (count() < messages) {
            check();
            if (System.nanoTime() > deadline) {
                throw new IOException(
                        "%,d of %,d messages acknowledged after %s".formatted(count(), messages, timeout));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
