package io.mq.bench.groups;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Medians;
import io.mq.bench.groups.DeliveringCluster.Work;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares delivery to many consumer groups in a cluster with several shards and in one with a single shard. */
@Command(
        name = "groups",
        description = {
            "Compare delivery to many consumer groups in multi-shard and single-shard clusters of" + " three nodes.",
            "Each group reads all stored messages. Also reports the load on each node."
        },
        sortOptions = false)
public final class GroupsCommand implements Callable<Integer> {

    @Option(
            names = "--shards",
            converter = WholeNumber.FromTwo.class,
            defaultValue = "6",
            description = "Number of shards in the multi-shard cluster. Default: 6.")
    private int shards;

    @Option(
            names = "--groups",
            converter = WholeNumber.FromOne.class,
            defaultValue = "12",
            description = "Number of groups, each with one consumer. Default: 12.")
    private int groups;

    @Option(
            names = "--messages",
            converter = WholeNumber.FromOne.class,
            defaultValue = "100000",
            description = "Number of stored messages, which each group reads. Default: 100000.")
    private int messages;

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1024",
            description = "Payload size in bytes. Default: 1024.")
    private int bytes;

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "5",
            description = "Number of rounds after one warm-up round. Default: 5.")
    private int rounds;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws Exception {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "groups");
        results.put("groups", (long) groups);
        results.put("bytes", (long) bytes);
        try (DeliveringCluster one = DeliveringCluster.start(1);
                DeliveringCluster several = DeliveringCluster.start(shards)) {
            one.publish(messages, bytes);
            several.publish(messages, bytes);
            Medians delivered = new Comparison(
                            new Side("%d shards".formatted(shards), () -> several.deliver(groups)),
                            new Side("1 shard", () -> one.deliver(groups)),
                            output.progress(System.out))
                    .run(rounds);
            results.put("delivered_per_s", delivered.measured());
            results.put("delivered_per_s_of_one_shard", delivered.reference());
            results.put("ratio", delivered.ratio());
            results.put("nodes", nodes(several.work()));
            results.put("nodes_of_one_shard", nodes(one.work()));
        }
        output.print(results, System.out);
        return 0;
    }

    /**
     * Returns three statistics for each node: its fraction of all delivered bytes, the bytes per message, and the CPU
     * time per message.
     */
    static Map<String, Object> nodes(List<Work> work) {
        double all = work.stream().mapToLong(Work::bytes).sum();
        List<Double> shares = new ArrayList<>();
        List<Double> micros = new ArrayList<>();
        for (Work node : work) {
            shares.add(node.bytes() / all);
            micros.add(node.messages() == 0 ? 0 : node.cpuNanos() / 1e3 / node.messages());
        }
        Map<String, Object> results = new LinkedHashMap<>();
        for (int i = 0; i < work.size(); i++) {
            results.put("n%d_share".formatted(i + 1), shares.get(i));
            results.put(
                    "n%d_bytes_per_message".formatted(i + 1),
                    work.get(i).bytes() / Math.max(1, work.get(i).messages()));
            results.put("n%d_cpu_us_per_message".formatted(i + 1), micros.get(i));
        }
        return results;
    }
}
