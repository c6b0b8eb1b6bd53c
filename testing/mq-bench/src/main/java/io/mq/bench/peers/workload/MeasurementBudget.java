package io.mq.bench.peers.workload;

import java.time.Duration;

/**
 * The duration and data volume of a turn, in which one broker runs one workload.
 *
 * @param measured the measured time of a throughput workload
 * @param sustained the measured time of the sustained workload
 * @param isQuick whether to use the small backlogs of {@code --quick}
 */
public record MeasurementBudget(Duration measured, Duration sustained, boolean isQuick) {

    /** Returns the unmeasured time at the start of a turn, in which buffers and flow-control windows fill. */
    public Duration leadIn() {
        return measured.dividedBy(4);
    }

    /** Returns the measured time of a latency workload, which is longer because percentiles need many samples. */
    public Duration measuredForLatency() {
        return measured.multipliedBy(2);
    }

    /** Returns the number of messages in the backlog for the given payload size. */
    public long storedMessages(int bytes) {
        return isQuick ? Math.min(100_000_000 / bytes, 400_000) : Math.min(400_000_000 / bytes, 2_000_000);
    }
}
