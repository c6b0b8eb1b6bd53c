package io.mq.bench.groups;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Medians;
import io.mq.bench.compare.Rounds;
import io.mq.bench.compare.Samples;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.testkit.cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares a three-node cluster with a single-shard baseline cluster, which may run another server version. */
@Command(
        name = "clusters",
        description = {
            "Compare a three-node cluster with a single-shard baseline cluster, which may run another build (--jar).",
            "Measures publish and delivery throughput at 1 KiB, latency at 200 messages/s,"
                    + " memory, and the delay after kill -9 of a leader."
        },
        sortOptions = false)
public final class ClustersCommand implements Callable<Integer> {

    private static final int MESSAGES = 60_000;
    private static final int BYTES = 1024;
    private static final int GROUPS = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration FLOW = Duration.ofSeconds(4);

    @Option(
            names = "--shards",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1",
            description = "Number of shards in the measured cluster. Default: 1.")
    private int shards;

    @Mixin
    private OtherBuildMixin otherBuild;

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "5",
            description = "Number of rounds after one warm-up round. Default: 5.")
    private int rounds;

    @Option(
            names = "--kills",
            converter = WholeNumber.FromOne.class,
            defaultValue = "3",
            description = "Number of leader kills in each cluster. Default: 3.")
    private int kills;

    @Mixin
    private OutputMixin output;

    private interface Measurement {
        double of(DeliveringCluster cluster) throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws Exception {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "clusters");
        try (DeliveringCluster reference = DeliveringCluster.start(1, otherBuild.jar());
                DeliveringCluster measured = DeliveringCluster.start(shards)) {
            results.put("published_per_s", compare(measured, reference, cluster -> cluster.publish(MESSAGES, BYTES)));
            results.put("delivered_per_s", compare(measured, reference, cluster -> cluster.deliver(GROUPS)));
            results.put("nodes", GroupsCommand.nodes(measured.work()));
            results.put("nodes_of_reference", GroupsCommand.nodes(reference.work()));
            results.put("p99_ms", compare(measured, reference, ClustersCommand::p99));
            results.put("rss_mib_max", beside((double) measured.residentMegabytesMax(), (double)
                    reference.residentMegabytesMax()));
            Samples<DeliveringCluster, DoubleSummaryStatistics> gaps = new Samples<>();
            Rounds.inOrder(kills, List.of(measured, reference)).run((round, side) -> gaps.add(side, gaps(side)));
            Medians longest = gaps.medians(measured, reference, DoubleSummaryStatistics::getMax);
            Medians shortest = gaps.medians(measured, reference, DoubleSummaryStatistics::getMin);
            results.put("gap_ms", longest.toResults());
            results.put("gap_ms_of_best_partition", shortest.toResults());
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> compare(
            DeliveringCluster measured, DeliveringCluster reference, Measurement measurement) throws Exception {
        return new Comparison(
                        new Side("measured", () -> measurement.of(measured)),
                        new Side("reference", () -> measurement.of(reference)),
                        line -> {})
                .run(rounds)
                .toResults();
    }

    private static Map<String, Object> beside(double measured, double reference) {
        return new Medians(measured, reference).toResults();
    }

    private static double p99(DeliveringCluster cluster) throws IOException, InterruptedException {
        try (FixedRateTraffic flow = new FixedRateTraffic(cluster.client(0))) {
            flow.run(WARM_UP);
            List<Double> delays =
                    flow.run(FLOW).stream().flatMap(List::stream).sorted().toList();
            return delays.get(delays.size() * 99 / 100);
        }
    }

    /**
     * Kills a leader and measures the longest delivery delay of each partition during the failover. Returns statistics
     * of these delays.
     */
    private DoubleSummaryStatistics gaps(DeliveringCluster cluster) throws Exception {
        Node killed;
        List<Double> gaps;
        try (FixedRateTraffic flow = new FixedRateTraffic(cluster.client(0))) {
            flow.run(FLOW);
            killed = cluster.killLeader();
            gaps = flow.run(FLOW).stream().map(Collections::max).toList();
        } catch (IOException e) {
            throw cluster.stuck(e.getMessage());
        }
        output.progress(System.out)
                .accept("gap of each partition, ms: "
                        + gaps.stream().map(Math::round).toList());
        cluster.restart(killed);
        return gaps.stream().mapToDouble(gap -> gap).summaryStatistics();
    }
}
