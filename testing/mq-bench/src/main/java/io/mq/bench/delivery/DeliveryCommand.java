package io.mq.bench.delivery;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Median;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.RestartableServer;
import io.mq.client.ProducerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares how fast two server versions deliver messages to log groups on a single node. */
@Command(
        name = "delivery",
        description = {
            "Compare the log group delivery throughput of two server versions on one node.",
            "Uses full batches, and 1 KiB batches that expose the per-batch overhead.",
            "Without --jar, the baseline is this build too, which shows the measurement noise."
        },
        sortOptions = false)
public final class DeliveryCommand implements Callable<Integer> {

    private static final int MESSAGES = 500_000;
    private static final int BYTES = 100;
    private static final int GROUPS = 2;
    private static final int FULL_BATCH_BYTES = 512 << 10;
    private static final int SMALL_BATCH_BYTES = 1 << 10;
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(1);

    /** The number of discarded rounds that let the JIT of both servers warm up. */
    private static final int WARM_UP_ROUNDS = 5;

    @Mixin
    private OtherBuildMixin otherBuild;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of one-second rounds on each server. Default: 25.")
    private int rounds = 25;

    @Option(names = "--quick", description = "Run two rounds with a tenth of the messages.")
    private boolean isQuick;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "delivery");
        try (RestartableServer reference = RestartableServer.start(otherBuild.jar());
                RestartableServer measured = RestartableServer.start(Optional.empty())) {
            results.put("full_batches_delivered_per_s", compare(measured, reference, FULL_BATCH_BYTES));
            results.put("small_batches_delivered_per_s", compare(measured, reference, SMALL_BATCH_BYTES));
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> compare(RestartableServer measured, RestartableServer reference, int batchBytes)
            throws IOException, InterruptedException {
        Side ours = side("measured", measured, batchBytes);
        Side theirs = side("reference", reference, batchBytes);
        if (!isQuick) {
            new Comparison(ours, theirs, line -> {}).run(WARM_UP_ROUNDS);
        }
        return new Comparison(ours, theirs, output.progress(System.out))
                .run(isQuick ? 2 : rounds)
                .toResults();
    }

    private Side side(String name, RestartableServer server, int batchBytes) {
        PrefilledTopic backlog = new PrefilledTopic(
                ProducerConfig.builder("bench-" + batchBytes)
                        .batchBytesMax(batchBytes)
                        .build(),
                number -> server.endpoint().client());
        backlog.publish(isQuick ? MESSAGES / 10 : MESSAGES, BYTES);
        return new Side(name, () -> {
            List<Double> rates = new ArrayList<>();
            long start = System.nanoTime();
            do {
                rates.add(backlog.deliver(GROUPS));
            } while (System.nanoTime() - start < MEASUREMENT_TIME.toNanos());
            return Median.of(rates);
        });
    }
}
