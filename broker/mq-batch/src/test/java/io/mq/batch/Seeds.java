package io.mq.batch;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/**
 * Provides the seeds for randomized tests. By default, a test uses a small, fixed set. {@code -Dmq.test.scale=100} uses
 * a hundred times as many seeds, {@code -Dmq.test.first=5000} starts at that seed instead of 1, and {@code
 * -Dmq.test.seed=42} uses only that seed.
 */
public final class Seeds {

    private static final double SCALE = Double.parseDouble(System.getProperty("mq.test.scale", "1"));
    private static final long FIRST = Long.getLong("mq.test.first", 1);
    private static final Long ONLY = Long.getLong("mq.test.seed");

    /** More would starve the system tests, which run at the same time. */
    private static final int PARALLEL_TRIALS = 3;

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

    /** Returns the seeds of a test that uses {@code count} of them by default. */
    public static LongStream of(int count) {
        return ONLY == null ? LongStream.range(FIRST, FIRST + (long) Math.ceil(count * SCALE)) : LongStream.of(ONLY);
    }

    /** Runs the trial with {@code count} seeds. A failure reports its seed. */
    public static void forEach(int count, Trial trial) {
        of(count).forEach(seed -> run(seed, trial));
    }

    /** Like {@link #forEach}, for independent trials that spend much of their time waiting for their own threads. */
    public static void forEachInParallel(int count, Trial trial) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_TRIALS);
        try {
            List<Future<?>> runs = new ArrayList<>();
            of(count).forEach(seed -> runs.add(threads.submit(() -> run(seed, trial))));
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void run(long seed, Trial trial) {
        try {
            trial.run(new Random(seed));
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed %d (alone with -Dmq.test.seed=%d): %s".formatted(seed, seed, e), e);
        }
    }
}
