package io.mq.bench.peers.workload;

import java.time.Duration;

/**
 * The durations and data volume of a measurement.
 *
 * @param firstWarmUp how long to publish before the first workload, to cover class loading and JIT compilation in the
 *     newly started client and broker
 * @param warmUp the warm-up time of each workload
 * @param measured the measured time of each workload
 * @param storedBytes the size of the backlog that consumer workloads read repeatedly
 * @param storedMessagesMax the limit on messages in the backlog; about one second's worth for the fastest broker
 */
public record MeasurementBudget(
        Duration firstWarmUp, Duration warmUp, Duration measured, long storedBytes, long storedMessagesMax) {

    /** The settings for a full benchmark. */
    private static final MeasurementBudget FULL = new MeasurementBudget(
            Duration.ofSeconds(10), Duration.ofSeconds(5), Duration.ofSeconds(10), 1_000_000_000, 2_000_000);

    /** The settings for {@code --quick}, which runs all workloads on all brokers in under three minutes. */
    private static final MeasurementBudget QUICK = new MeasurementBudget(
            Duration.ofSeconds(3), Duration.ofSeconds(1), Duration.ofSeconds(2), 100_000_000, 400_000);

    /**
     * Returns the settings for a broker with the given node count. The first warm-up grows with the node count, because
     * all nodes share the same cores for JIT compilation.
     *
     * @param isQuick whether to use the short {@code --quick} settings
     */
    public static MeasurementBudget of(boolean isQuick, int nodes) {
        MeasurementBudget alone = isQuick ? QUICK : FULL;
        return new MeasurementBudget(
                alone.firstWarmUp.multipliedBy(nodes),
                alone.warmUp,
                alone.measured,
                alone.storedBytes,
                alone.storedMessagesMax);
    }

    /** Returns the number of messages in the backlog for the given payload size. */
    public long storedMessages(int bytes) {
        return Math.min(storedBytes / bytes, storedMessagesMax);
    }
}
