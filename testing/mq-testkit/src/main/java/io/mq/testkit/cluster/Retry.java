package io.mq.testkit.cluster;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/** Repeats REST calls that may fail for a while after a fault, for example because a shard's leader changes. */
public final class Retry {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long DELAY_MILLIS = 1000;

    /** One or more calls that can safely be repeated. */
    public interface Attempt<T> {
        T run() throws IOException, InterruptedException;
    }

    private Retry() {}

    /** Returns the first result, or throws the last failure. Prints earlier failures, so that none goes unnoticed. */
    public static <T> T call(PrintStream progress, Attempt<T> attempt) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw e;
                }
                progress.println("  retrying after " + e);
                Thread.sleep(DELAY_MILLIS);
            }
        }
    }
}
