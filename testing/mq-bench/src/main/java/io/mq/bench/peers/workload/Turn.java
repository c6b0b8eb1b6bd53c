package io.mq.bench.peers.workload;

import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.process.CpuTime;

/**
 * What a workload needs to run once on one broker.
 *
 * @param serverCpu the CPU time of the broker's processes
 * @param isWarmUp whether the results will be discarded
 */
public record Turn(
        BrokerClient client, Topics topics, MeasurementBudget budget, CpuTime serverCpu, Disk disk, boolean isWarmUp) {}
