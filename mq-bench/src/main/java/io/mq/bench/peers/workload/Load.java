package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.BrokerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Generates load on a broker and measures the result. */
interface Load {

    /**
     * The timeout for every wait. It is longer than any stall of a slow disk, so a timeout indicates a real failure.
     */
    Duration TIMEOUT = Duration.ofMinutes(2);

    Measure measure();

    /** Returns whether this load requires a queue client. */
    default boolean needsQueueClient() {
        return false;
    }

    /** @param topic an existing empty topic */
    List<Double> run(BrokerClient client, String topic, MeasurementBudget budget)
            throws IOException, InterruptedException;
}
