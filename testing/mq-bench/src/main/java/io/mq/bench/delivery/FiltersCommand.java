package io.mq.bench.delivery;

import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.delivery.PrefilledTopic.Selection;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.ProducerConfig;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how a filter affects the delivery throughput of a log group. */
@Command(
        name = "filters",
        description = {
            "Compare the read throughput of log groups with and without a filter.",
            "Uses one filter that matches all messages, and one that matches a tenth."
        },
        sortOptions = false)
public final class FiltersCommand implements Callable<Integer> {

    private static final int MESSAGES = 1_000_000;
    private static final int BYTES = 100;
    private static final int REGIONS = 10;

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of rounds, each with a million messages per group. Default: 9.")
    private int rounds = 9;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "filters");
        try (Target target = server.open()) {
            String topic = "filters-" + Long.toUnsignedString(System.nanoTime(), Character.MAX_RADIX);
            PrefilledTopic backlog = new PrefilledTopic(
                    ProducerConfig.builder(topic).build(),
                    number -> target.endpoint().client());
            backlog.publish(
                    MESSAGES, number -> Message.of(new byte[BYTES]).withHeader("region", "r" + number % REGIONS));
            results.put("all_match_passed_per_s", compare(backlog, new Selection("region <> 'none'", 1)));
            results.put("tenth_matches_passed_per_s", compare(backlog, new Selection("region = 'r0'", REGIONS)));
            try (MqClient client = target.endpoint().client()) {
                client.admin().deleteTopic(topic).join();
            }
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> compare(PrefilledTopic backlog, Selection selection)
            throws IOException, InterruptedException {
        Side filtered = new Side(selection.filter(), () -> backlog.deliver(1, selection));
        Side unfiltered = new Side("no filter", () -> backlog.deliver(1));
        return new Comparison(filtered, unfiltered, output.progress(System.out))
                .run(rounds)
                .toResults();
    }
}
