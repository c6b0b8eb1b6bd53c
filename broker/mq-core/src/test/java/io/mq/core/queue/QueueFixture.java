package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.publish.Published;
import io.mq.core.capacity.Capacities;
import io.mq.core.config.RetentionSettings;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.overview.Stall;
import io.mq.core.queue.admin.Explanation;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.QueueStatistics;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A complete broker with a manual clock, a single-partition topic and a queue group. */
abstract class QueueFixture {
    static final String TOPIC = "jobs";
    static final String GROUP = "workers";

    BrokerFixture fixture;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture = new BrokerFixture(directory)
                .set(RetentionSettings.INTERVAL.key(), "100ms")
                .set(RetentionSettings.RETENTION.key(), "7d");
        fixture.start();
        fixture.create(TOPIC, 1);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    Queues queues() {
        return fixture.broker().queues();
    }

    void configure(String filter, int maxAttempts, RetryPolicy.AfterLastAttempt then) {
        fixture.broker()
                .groups()
                .configurer()
                .alter(
                        GROUP,
                        new GroupChange()
                                .filter(filter)
                                .maxAttempts(maxAttempts)
                                .afterLastAttempt(then)
                                .build())
                .join();
    }

    Published publish(Due due, List<Record> records) {
        return fixture.broker()
                .batchPublisher()
                .publish(TOPIC, OptionalInt.of(0), RecordBatch.of(records), Optional.empty(), due)
                .join();
    }

    void publish(Record... records) {
        publish(Due.NOW, List.of(records));
    }

    void publish(int count, IntFunction<Record> records) {
        publish(Due.NOW, IntStream.range(0, count).mapToObj(records).toList());
    }

    List<LeasedMessage> receive(int max) {
        return receive(TOPIC, GROUP, max);
    }

    List<LeasedMessage> receive(String topic, String group, int max) {
        return queues().receive(new WorkRequest(topic, group, "w", "test", Optional.empty()), max, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    List<Settlement.Result> settle(List<LeasedMessage> messages, Action action) {
        return settle(TOPIC, GROUP, messages, action);
    }

    List<Settlement.Result> settle(String topic, String group, List<LeasedMessage> messages, Action action) {
        return queues().settle(
                        topic,
                        group,
                        messages.stream()
                                .map(message ->
                                        new Settlement(message.token(), action, Optional.empty(), "no such account"))
                                .toList())
                .join();
    }

    QueueStatistics statistics() {
        return queues().statistics(GROUP).get(0);
    }

    void awaitCount(DeliveryState state, long count) {
        await().untilAsserted(() ->
                assertThat(statistics().count(state)).as("%s", statistics()).isEqualTo(count));
    }

    List<Stall> stalls() {
        return fixture.broker().groups().describe(GROUP).stalls();
    }

    /** Does some work and observes the group every 20 s, which is within a lease, for 100 s. */
    List<Stall> stallsAfterRounds(IntConsumer work) {
        for (int round = 0; round < 5; round++) {
            fixture.passTime(Duration.ofSeconds(20));
            fixture.passNanoTime(Duration.ofSeconds(20));
            work.accept(round);
            stalls();
        }
        return stalls();
    }

    Explanation explain(long offset) {
        return queues().operations()
                .explain(TOPIC, GROUP, new MessagePlace(0, offset), List::of)
                .join();
    }

    RedriveProgress redrive(RedriveRequest.Action action) {
        return queues().operations()
                .redrive(TOPIC, GROUP, RedriveRequest.of(action))
                .join();
    }

    /** Flips a bit in the first segment of a log. A second call restores the bit. */
    void flipInPlace(String topic, String log, ToIntFunction<String> position) throws IOException {
        Path segment;
        try (Stream<Path> files = Files.walk(fixture.root().resolve("shards"))) {
            segment = files.filter(file -> file.toString().matches(".*/%s-\\d+/%s/0+\\.log".formatted(topic, log)))
                    .findAny()
                    .orElseThrow();
        }
        byte[] content = Files.readAllBytes(segment);
        content[position.applyAsInt(new String(content, StandardCharsets.ISO_8859_1))] ^= 1;
        Files.write(segment, content, StandardOpenOption.WRITE);
    }

    long logStart(String topic) {
        return fixture.broker().topics().describe(topic).partitions().get(0).start();
    }

    static List<String> texts(List<LeasedMessage> messages) {
        return messages.stream().map(leased -> text(leased.message().record())).toList();
    }

    static String text(Record record) {
        return new String(Records.content(record.payload()), StandardCharsets.UTF_8);
    }

    protected List<String> limitProblems() {
        Capacities limits = fixture.broker().memory().capacities();
        limits.sample();
        return limits.problems();
    }
}
