package io.mq.bench.scale;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Rate;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Medians;
import io.mq.bench.load.LoadShape;
import io.mq.bench.load.LoadShape.Spread;
import io.mq.bench.load.PublishRate;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMemory;
import io.mq.bench.server.ServerMemory.Footprint;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import io.mq.client.MqClient;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how publish throughput changes with many partitions and with many idle subscriptions. */
@Command(
        name = "scale",
        description = {
            "Measure one producer's maximum throughput with many partitions and with many idle" + " subscriptions.",
            "The baselines have one partition and one subscription. Partitions are measured with"
                    + " keyless and with round-robin messages.",
            "Also reports the memory per idle subscription."
        },
        sortOptions = false)
public final class ScaleCommand implements Callable<Integer> {

    private static final String IDLE_TOPIC = "scale-idle";

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--partitions",
            converter = WholeNumber.FromTwo.class,
            defaultValue = "1000",
            description = "Number of partitions to compare with a single partition. Default: 1000.")
    private int partitions;

    @Option(
            names = "--subscriptions",
            converter = WholeNumber.FromTwo.class,
            defaultValue = "1000",
            description = "Number of idle subscriptions (Consume streams on an empty topic). Default: 1000.")
    private int subscriptions;

    @Option(
            names = "--connections",
            converter = WholeNumber.FromOne.class,
            defaultValue = "100",
            description = "Number of connections that the subscriptions share. Default: 100, with ten"
                    + " subscriptions each.")
    private int connections;

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            defaultValue = "100",
            description = "Payload size in bytes, at least 8. Default: 100.")
    private int bytes;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "5",
            description = "Duration of each measurement in seconds. Default: 5.")
    private int seconds;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            defaultValue = "2",
            description = "Warm-up time in seconds before each measurement. Default: 2.")
    private int warmUpSeconds;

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
        results.put("workload", "scale");
        results.put("bytes", (long) bytes);
        try (Target target = server.open()) {
            createIdleTopic(target);
            // Measure memory first. After a load the server frees memory gradually, which would distort the result.
            Map<String, Object> memory = memoryOfSubscriptions(target);
            results.put("keyless", ofPartitions(target, Spread.KEYLESS, "without keys"));
            results.put("partitions", ofPartitions(target, Spread.ROUND_ROBIN, "in turn"));
            Map<String, Object> ofSubscriptions = ofSubscriptions(target);
            ofSubscriptions.putAll(memory);
            results.put("subscriptions", ofSubscriptions);
            results.putAll(target.memoryStatistics());
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> ofPartitions(Target target, Spread spread, String how)
            throws IOException, InterruptedException {
        return results(
                partitions,
                compare(
                        new Side(
                                "%,d partitions, %s".formatted(partitions, how),
                                publishing(target, partitions, spread)),
                        new Side("1 partition", publishing(target, 1, spread))));
    }

    private Map<String, Object> ofSubscriptions(Target target) throws IOException, InterruptedException {
        return results(
                subscriptions,
                compare(
                        new Side("%,d idle subscriptions".formatted(subscriptions), beside(target, subscriptions)),
                        new Side("1 idle subscription", beside(target, 1))));
    }

    private Medians compare(Side many, Side one) throws IOException, InterruptedException {
        return new Comparison(many, one, output.progress(System.out)).run(rounds);
    }

    private Rate publishing(Target target, int toPartitions, Spread spread) {
        return new PublishRate(
                target.endpoint(),
                LoadShape.of(bytes, toPartitions, spread),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds));
    }

    private Rate beside(Target target, int idle) {
        Rate publishing = publishing(target, 1, Spread.ROUND_ROBIN);
        return () -> {
            try (IdleSubscriptions open = subscribe(target, idle)) {
                double rate = publishing.perSecond();
                open.requireOpen();
                return rate;
            }
        };
    }

    private IdleSubscriptions subscribe(Target target, int count) throws IOException, InterruptedException {
        return IdleSubscriptions.open(target.endpoint(), IDLE_TOPIC, count, connections);
    }

    private static void createIdleTopic(Target target) {
        try (MqClient client = target.endpoint().client()) {
            client.admin().createTopic(IDLE_TOPIC, 1).join();
        }
    }

    /**
     * Measures the server memory per idle subscription. The baseline has one open subscription, so that class loading
     * is not counted.
     */
    private Map<String, Object> memoryOfSubscriptions(Target target) throws IOException, InterruptedException {
        Optional<ServerMemory> memory = target.memory();
        if (memory.isEmpty()) {
            return Map.of();
        }
        try (IdleSubscriptions one = subscribe(target, 1)) {
            Optional<Footprint> before = memory.get().afterGc();
            try (IdleSubscriptions others = subscribe(target, subscriptions - 1)) {
                Optional<Footprint> after = memory.get().afterGc();
                one.requireOpen();
                others.requireOpen();
                return before.isPresent() && after.isPresent()
                        ? each(before.get(), after.get(), subscriptions - 1)
                        : Map.of();
            }
        }
    }

    static Map<String, Object> each(Footprint before, Footprint after, int more) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("heap_bytes_each", Math.round((double) (after.heapBytes() - before.heapBytes()) / more));
        results.put("rss_bytes_each", Math.round((double) (after.rssBytes() - before.rssBytes()) / more));
        return results;
    }

    static Map<String, Object> results(int count, Medians medians) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("count", (long) count);
        results.put("published_per_s", medians.measured());
        results.put("published_per_s_with_1", medians.reference());
        results.put("ratio", medians.ratio());
        return results;
    }
}
