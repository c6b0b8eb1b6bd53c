package io.mq.bench.security;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Medians;
import io.mq.bench.compare.Rounds;
import io.mq.bench.compare.Samples;
import io.mq.bench.latency.Latencies;
import io.mq.bench.latency.PacedTraffic;
import io.mq.bench.load.LoadShape;
import io.mq.bench.load.LoadShape.Spread;
import io.mq.bench.load.PublishRate;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the throughput and latency cost of TLS, authentication and encryption at rest. */
@Command(
        name = "security",
        description = {
            "Measure the cost of TLS, authentication with access rules, and encryption at rest.",
            "Compares servers with and without each feature: one producer's maximum throughput,"
                    + " and acknowledgement latency at a fixed rate."
        },
        sortOptions = false)
public final class SecurityCommand implements Callable<Integer> {

    private static final String TOPIC = "bench-security";

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "LAYER",
            converter = Layer.Converter.class,
            description = "Features to measure: tls, sign-in, encryption. Default: all.")
    private List<Layer> only = List.of(Layer.values());

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            defaultValue = "1024",
            description = "Payload size in bytes, at least 8. Default: 1024.")
    private int bytes;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1000",
            description = "Messages per second during the latency measurement. Default: 1000.")
    private int rate;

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
        results.put("workload", "security");
        results.put("bytes", (long) bytes);
        for (Layer layer : only) {
            try (Target without = layer.startWithout();
                    Target with = layer.startWith()) {
                results.put(layer.label(), compare(layer, with, without));
            }
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> compare(Layer layer, Target with, Target without)
            throws IOException, InterruptedException {
        Medians published = new Comparison(
                        new Side("with " + layer.label(), publishing(with)),
                        new Side("without", publishing(without)),
                        output.progress(System.out))
                .run(rounds);
        Medians millis = acknowledgements(with, without);
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("published_per_s", published.measured());
        results.put("published_per_s_without", published.reference());
        results.put("published_ratio", published.ratio());
        results.put("ack_p99_ms", millis.measured());
        results.put("ack_p99_ms_without", millis.reference());
        results.put("ack_p99_ratio", millis.ratio());
        return results;
    }

    private PublishRate publishing(Target target) {
        return new PublishRate(
                target.endpoint(),
                LoadShape.of(bytes, 1, Spread.ROUND_ROBIN),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds));
    }

    /** Measures the p99 acknowledgement latency of both servers in each round, and returns the medians. */
    private Medians acknowledgements(Target with, Target without) throws IOException, InterruptedException {
        try (PacedTraffic toSecured = new PacedTraffic(with.endpoint(), TOPIC, rate, bytes);
                PacedTraffic toOther = new PacedTraffic(without.endpoint(), TOPIC, rate, bytes)) {
            Samples<PacedTraffic, Double> p99 = new Samples<>();
            Rounds.inOrder(rounds, List.of(toOther, toSecured)).run((round, side) -> p99.add(side, percentile(side)));
            return p99.medians(toSecured, toOther, millis -> millis);
        }
    }

    private double percentile(PacedTraffic traffic) throws IOException {
        traffic.warmUp(Duration.ofSeconds(warmUpSeconds));
        return Latencies.percentile(traffic.measure(Duration.ofSeconds(seconds)).acknowledged(), 99);
    }
}
