package io.mq.batch;

import java.util.Random;

/**
 * Provides the seeds for randomized tests. By default, a test uses a small, fixed set. {@code -Dmq.test.scale=100} uses
 * a hundred times as many seeds, {@code -Dmq.test.first=5000} starts at that seed instead of 1, and {@code
 * -Dmq.test.seed=42} uses only that seed.
 */
public final class Seeds {

    private static final int SCALE = Integer.getInteger("mq.test.scale", 1);
    private static final long FIRST = Long.getLong("mq.test.first", 1);
    private static final Long ONLY = Long.getLong("mq.test.seed");

    private Seeds() {}

    /** The test body to run with each seed. */
    @FunctionalInterface
    public interface Trial {
        void run(Random random) throws Exception;
    }

    /** Returns whether several seeds are used, so that a test can assert on their combined results. */
    public static boolean areMany() {
        return ONLY == null;
    }

    /** Runs the trial with {@code count} seeds. A failure reports its seed. */
    public static void forEach(int count, Trial trial) {
        long first = ONLY == null ? FIRST : ONLY;
        long last = ONLY == null ? FIRST - 1 + (long) count * SCALE : ONLY;
        for (long seed = first; seed <= last; seed++) {
            try {
                trial.run(new Random(seed));
            } catch (Exception | AssertionError e) {
                throw new AssertionError("seed %d (alone with -Dmq.test.seed=%d): %s".formatted(seed, seed, e), e);
            }
        }
    }
}
