package io.mq.bench.peers;

import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.peers.workload.Workload;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares mq's queue groups with Kafka's share groups, acknowledging messages individually. */
@Command(
        name = "queues",
        description = {
            "Queue groups in turn with Kafka's share groups: confirmed single acks a second with 1, 10 and 100 workers,",
            "and the delay from publishing to a worker. Takes four minutes."
        },
        sortOptions = false)
public final class QueuesCommand extends SideBySideCommand {

    @Option(
            names = "--runs",
            converter = WholeNumber.FromOne.class,
            paramLabel = "N",
            description = "On each broker in turn; medians count. Default: 1.")
    private int runs = 1;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "WORKLOAD",
            converter = PeersCommand.ToWorkload.class,
            description = "Some of acks-1, acks-10, acks-100, queue-e2e-500. Default: all.")
    private List<Workload> workloads =
            Stream.of(Workload.values()).filter(Workload::isOfQueue).toList();

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "PEER",
            converter = PeersCommand.ToPeerName.class,
            description = "Some of kafka, kafka-fsync. Default: kafka-fsync, which is as durable as mq.")
    private List<String> peers = List.of("kafka-fsync");

    @Override
    int runs(boolean isQuick) {
        return runs;
    }

    @Override
    List<Workload> workloads(Topology topology) {
        return workloads;
    }

    @Override
    List<String> peers() {
        return peers;
    }
}
