package io.mq.bench.state;

import io.mq.bench.compare.Median;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.RestartableServer;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.ScheduleTiming;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "schedules",
        description =
                "Measure how late a consumer gets the messages of schedules that are all due at the start of each minute.",
        sortOptions = false)
public final class SchedulesCommand implements Callable<Integer> {

    private static final String TOPIC = "bench-schedules";
    private static final int PARTITIONS = 8;
    private static final int IN_FLIGHT = 50;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Option(
            names = "--schedules",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Default: 10000.")
    private int schedules = 10_000;

    @Option(names = "--minutes", paramLabel = "N", converter = WholeNumber.FromOne.class, description = "Default: 3.")
    private int minutes = 3;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "schedules");
        results.put("schedules", (long) schedules);
        try (RestartableServer server = RestartableServer.start(Optional.empty());
                MqClient client = server.endpoint().client()) {
            client.admin().createTopic(TOPIC, PARTITIONS).join();
            try (Consumer consumer = client.consumer(ConsumerConfig.alone(TOPIC).build())) {
                declare(client);
                Instant due = Instant.now().truncatedTo(ChronoUnit.MINUTES);
                for (int minute = 1; minute <= minutes; minute++) {
                    due = due.plus(MINUTE);
                    results.put("minute_" + minute, lateness(consumer, due));
                }
            }
            results.put("heap_bytes", server.heapBytesAfterGc());
        }
        output.print(results, System.out);
        return 0;
    }

    private void declare(MqClient client) {
        ScheduleTiming everyMinute = ScheduleTiming.cron("* * * * *", ZoneId.of("Europe/Berlin"));
        for (int first = 0; first < schedules; first += IN_FLIGHT) {
            IntStream.range(first, Math.min(first + IN_FLIGHT, schedules))
                    .mapToObj(number -> "schedule-" + number)
                    .map(name -> client.admin().schedules().declare(TOPIC, name, everyMinute, Message.of(name)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private Map<String, Object> lateness(Consumer consumer, Instant due) throws IOException {
        Map<String, Double> millis = new HashMap<>();
        while (millis.size() < schedules) {
            List<ConsumedMessage> messages = consumer.poll(MINUTE);
            double late = (double) Duration.between(due, Instant.now()).toMillis();
            if (late > (double) MINUTE.toMillis()) {
                throw new IOException("only %,d of the messages due at %s arrived".formatted(millis.size(), due));
            }
            for (ConsumedMessage message : messages) {
                if (message.dueAt().orElseThrow().equals(due) && millis.put(message.payloadText(), late) != null) {
                    throw new IOException("%s was published twice for %s".formatted(message.payloadText(), due));
                }
            }
        }
        return new TreeMap<>(Map.of(
                "late_ms_median",
                Median.of(List.copyOf(millis.values())),
                "late_ms_max",
                Collections.max(millis.values())));
    }
}
