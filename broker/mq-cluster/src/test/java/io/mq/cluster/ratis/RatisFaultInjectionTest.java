package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three Ratis replicas with real files and sockets under link, disk and power failures, delayed thread pools and
 * chunked large entries. A seed determines the faults and their order. Thread timing determines the rest, so a failing
 * seed may pass on a rerun. The failure message therefore lists the steps.
 *
 * <p>{@code -Dmq.fire.seeds=N} sets the number of seeds, and {@code -Dmq.fire.first=N} the first seed.
 * {@code -Dmq.fire.seed=N} runs a single seed.
 */
@Tag("slow")
class RatisFaultInjectionTest {

    /** The number of seeds to run. Together, the first ten seeds cover every kind of step. */
    private static final int SEEDS = Integer.getInteger("mq.fire.seeds", 100);

    private static final long FIRST = Long.getLong("mq.fire.first", 1);

    /**
     * The number of seeds that run concurrently. It can exceed the number of cores, because a run mostly waits for
     * elections and for Ratis threads to stop.
     */
    private static final int AT_ONCE = 8;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // Takes several minutes on a busy machine.
    void acknowledgedCommandsSurviveFaultsAndReplicasAgree() throws Exception {
        Long single = Long.getLong("mq.fire.seed");
        LongStream seeds = single == null ? LongStream.range(FIRST, FIRST + SEEDS) : LongStream.of(single);
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        List<Future<Outcome>> runs = new ArrayList<>();
        seeds.forEach(seed -> runs.add(threads.submit(() -> run(seed))));
        threads.shutdown();
        List<String> failures = new ArrayList<>();
        int acknowledged = 0;
        for (Future<Outcome> run : runs) {
            Outcome outcome = run.get();
            acknowledged += outcome.acknowledged;
            failures.addAll(outcome.failures);
        }
        assertThat(failures).isEmpty();
        assertThat(acknowledged).as("acknowledged commands").isPositive();
    }

    private record Outcome(int acknowledged, List<String> failures) {}

    private Outcome run(long seed) {
        try {
            return new Outcome(ReplicaFaultSchedule.run(seed, directory.resolve(Long.toString(seed))), List.of());
        } catch (Exception | AssertionError e) {
            return new Outcome(0, List.of("seed %d (alone with -Dmq.fire.seed=%d) %s".formatted(seed, seed, e)));
        }
    }
}
