package io.mq.bench.peers;

import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.peers.workload.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Runs the same workloads on mq and on other brokers, one after another on this machine. */
@Command(
        name = "peers",
        description = {
            "The same workloads on mq, Kafka and NATS JetStream in turn, and the ratio of mq to each of them.",
            "One node of each, or with --cluster three that keep three copies.",
            "Takes half an hour and 10 GB of disk meanwhile; with --quick three minutes and 3 GB, for a first impression."
        },
        sortOptions = false)
public final class PeersCommand extends SideBySideCommand {

    private static final int RUNS = 3;

    @Option(
            names = "--runs",
            converter = WholeNumber.FromOne.class,
            paramLabel = "N",
            description = "On each broker in turn; medians count. Default: 3.")
    private Integer runs;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "WORKLOAD",
            converter = ToWorkload.class,
            description =
                    "Some of publish-100B, publish-1KiB, consume-100B, consume-1KiB, unary-publish, e2e-1000, e2e-500."
                            + " Default: all but e2e-500; with --cluster publish-100B, publish-1KiB, e2e-500.")
    private List<Workload> workloads = List.of();

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "PEER",
            converter = ToPeerName.class,
            description = "Some of kafka, kafka-fsync, nats. Default: all that can run here.")
    private List<String> peers = Peers.OTHERS.stream().map(Peer::name).toList();

    @Override
    int runs(boolean isQuick) {
        return Objects.requireNonNullElse(runs, isQuick ? 1 : RUNS);
    }

    @Override
    List<Workload> workloads(Topology topology) {
        return workloads.isEmpty() ? Workload.usual(topology) : workloads;
    }

    @Override
    List<String> peers() {
        return peers;
    }

    static final class ToWorkload implements ITypeConverter<Workload> {

        @Override
        public Workload convert(String label) {
            return Workload.find(label)
                    .orElseThrow(() -> new TypeConversionException("'%s' is none of %s"
                            .formatted(label, Arrays.toString(Workload.values()).replaceAll("[\\[\\]]", ""))));
        }
    }

    static final class ToPeerName implements ITypeConverter<String> {

        @Override
        public String convert(String name) {
            return Peers.find(name, Peers.OTHERS)
                    .map(Peer::name)
                    .orElseThrow(() -> new TypeConversionException(
                            "'%s' is none of %s".formatted(name, Peers.names(Peers.OTHERS))));
        }
    }
}
