package io.mq.bench.peers;

import io.mq.bench.server.ResidentMemory;
import java.util.List;
import java.util.OptionalLong;

/** The combined resident memory of all of a broker's processes. */
record BrokerMemory(List<ResidentMemory> processes) {

    static BrokerMemory of(List<Long> pids) {
        return new BrokerMemory(pids.stream().map(ResidentMemory::of).toList());
    }

    void resetPeak() {
        processes.forEach(ResidentMemory::resetPeak);
    }

    /**
     * Returns the sum of the per-process peaks, which may have occurred at different times. Empty if any is unknown.
     */
    OptionalLong peakBytes() {
        long sum = 0;
        for (ResidentMemory process : processes) {
            OptionalLong peak = process.peakBytes();
            if (peak.isEmpty()) {
                return OptionalLong.empty();
            }
            sum += peak.getAsLong();
        }
        return OptionalLong.of(sum);
    }
}
