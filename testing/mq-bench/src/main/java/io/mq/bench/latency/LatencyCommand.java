package io.mq.bench.latency;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures publish-to-delivery latency at a fixed message rate. */
@Command(
        name = "latency",
        description = "Measure publish-to-delivery latency at a fixed rate, with one producer and one subscriber.",
        sortOptions = false)
public final class LatencyCommand implements Callable<Integer> {

    private static final String TOPIC = "bench-latency";

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1000",
            description = "Messages per second. Default: 1000.")
    private int rate;

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            defaultValue = "100",
            description = "Payload size in bytes, at least 8. Default: 100.")
    private int bytes;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "20",
            description = "Duration of the measurement in seconds. Default: 20.")
    private int seconds;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            defaultValue = "20",
            description = "Warm-up time in seconds. Default: 20.")
    private int warmUpSeconds;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws Exception {
        try (Target target = server.open();
                PacedTraffic traffic = new PacedTraffic(target.endpoint(), TOPIC, rate, bytes)) {
            traffic.warmUp(Duration.ofSeconds(warmUpSeconds));
            report(traffic.measure(Duration.ofSeconds(seconds)), target.memoryStatistics());
        }
        return 0;
    }

    private void report(Latencies latencies, Map<String, Object> memory) {
        Map<String, Object> results = new LinkedHashMap<>();
        if (output.isHumanReadable()) {
            System.out.printf("%d messages/s of %d bytes, ms from the moment each was due%n", rate, bytes);
            System.out.println("                  p50      p99    p99.9      max");
            System.out.println("acknowledged" + row(latencies.acknowledged()));
            System.out.println("delivered   " + row(latencies.delivered()));
        } else {
            results.put("workload", "latency");
            results.put("rate", (long) rate);
            results.put("bytes", (long) bytes);
            results.put("ack_ms", millis(latencies.acknowledged()));
            results.put("delivery_ms", millis(latencies.delivered()));
        }
        results.putAll(memory);
        output.print(results, System.out);
    }

    private static Map<String, Object> millis(Histogram nanos) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("p50", Latencies.percentile(nanos, 50));
        results.put("p99", Latencies.percentile(nanos, 99));
        results.put("p999", Latencies.percentile(nanos, 99.9));
        results.put("max", Latencies.max(nanos));
        results.put("count", nanos.getTotalCount());
        return results;
    }

    private static String row(Histogram nanos) {
        return "%9.3f%9.3f%9.3f%9.3f"
                .formatted(
                        Latencies.percentile(nanos, 50),
                        Latencies.percentile(nanos, 99),
                        Latencies.percentile(nanos, 99.9),
                        Latencies.max(nanos));
    }
}
