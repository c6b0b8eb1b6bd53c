package io.mq.bench.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/** Waits for a condition that offers no notification. */
public final class Polling {

    /** Longer than any broker's start on two busy cores, and than the slowest operation of any benchmark. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long PAUSE_MILLIS_MAX = 100;

    private Polling() {}

    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** Polls ever more rarely, because each poll costs CPU time that may be measured. */
    public static void await(String what, Condition condition) throws IOException {
        long start = System.nanoTime();
        for (long millis = 1; !condition.holds(); millis = Math.min(2 * millis, PAUSE_MILLIS_MAX)) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IOException("timed out waiting for " + what);
            }
            try {
                Thread.sleep(millis);
            } catch (InterruptedException e) {
                throw interrupted("waiting for " + what);
            }
        }
    }

    /** Restores the thread's interrupt status, and returns the exception to throw. */
    public static IOException interrupted(String activity) {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while " + activity);
    }
}
