package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.broker.Broker;
import io.mq.core.broker.schedule.ScheduleDescription;
import io.mq.core.broker.schedule.ScheduleRequest;
import io.mq.core.broker.topic.Page;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.ScheduleOwner;
import io.mq.core.message.schedule.Timing;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs schedules for the partitions of three shards while the catalog's leader is replaced or cut off from the other shards. */
@Tag("slow")
class ScheduleFailoverTest {

    private static final String TOPIC = "ticks";
    private static final int PARTITIONS = 3;
    private static final int SCHEDULES = 12;

    private final LocalCluster cluster = LocalCluster.withShards(3, "n1", "n2", "n3");
    private final List<String> running = new ArrayList<>(List.of("n1", "n2", "n3"));

    /** The occurrences that a catalog has shown as triggered, as "name@due". */
    private final Set<String> triggered = new HashSet<>();

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void startSchedules(@TempDir Path directory) {
        for (String node : running) {
            cluster.start(node, directory.resolve(node));
            cluster.node(node).broker().schedules().start((owner, topic) -> bytes -> {});
        }
        await().atMost(LocalCluster.SOON)
                .until(() -> IntStream.range(0, 3)
                                .mapToObj(cluster::leaderId)
                                .distinct()
                                .count()
                        == 3);
        call(broker -> broker.topics().create(TOPIC, PARTITIONS, TopicConfig.DEFAULTS));
        for (int i = 0; i < SCHEDULES; i++) {
            var request = new ScheduleRequest(
                    TOPIC,
                    "s" + i,
                    Timing.every(Duration.ofMillis(1000L + 37L * i)),
                    MissedPolicy.ONE,
                    Records.record("tick"));
            call(broker -> broker.schedules().declare(request, new ScheduleOwner("", ""), false));
        }
        awaitOccurrenceOfEach();
    }

    @Test
    void shardThatCannotCommitDelaysOnlyItsOwnSchedules() {
        cluster.dropProposals();

        await().atMost(LocalCluster.SOON)
                .until(() -> list().stream().anyMatch(each -> each.problem().isPresent()));

        Instant from = Instant.now();
        await().atMost(LocalCluster.SOON)
                .until(() -> list().stream()
                        .anyMatch(each -> each.lastDue().filter(from::isBefore).isPresent()));
    }

    @Test
    void everyTriggeredOccurrenceIsStoredOnce() throws IOException {
        String leader = leaderId();
        cluster.stop(leader);
        running.remove(leader);
        awaitOccurrenceOfEach();

        await().atMost(LocalCluster.SOON)
                .untilAsserted(() -> assertThat(IntStream.range(0, PARTITIONS).mapToObj(this::stored))
                        .noneMatch(List::isEmpty)
                        .flatMap(partition -> partition)
                        .containsAll(triggered)
                        .doesNotHaveDuplicates());
    }

    private String leaderId() {
        return await().atMost(LocalCluster.SOON)
                .pollDelay(Duration.ZERO)
                .until(() -> cluster.leaderId(0), running::contains);
    }

    private void awaitOccurrenceOfEach() {
        Instant from = Instant.now();
        await().atMost(LocalCluster.SOON).until(() -> {
            List<ScheduleDescription> all = list();
            all.forEach(each -> each.lastDue().ifPresent(due -> triggered.add(each.name() + "@" + due.toEpochMilli())));
            return all.stream()
                            .filter(each ->
                                    each.lastDue().filter(from::isBefore).isPresent())
                            .count()
                    == SCHEDULES;
        });
    }

    private List<ScheduleDescription> list() {
        return call(broker -> broker.schedules().list(Optional.empty(), topic -> true, new Page.Request("", "", 0)))
                .items();
    }

    private List<String> stored(int partition) {
        return call(broker -> broker.reader().fetch(TOPIC, partition, 0, 10_000, 1 << 20, Duration.ZERO))
                .messages()
                .stream()
                .map(message -> message.record().lastHeaderValue("mq.schedule") + "@"
                        + message.record().lastHeaderValue("mq.schedule.due"))
                .toList();
    }

    private <T> T call(Function<Broker, CompletableFuture<T>> request) {
        return await().atMost(LocalCluster.SOON)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(failure -> Failures.cause(failure) instanceof BrokerException)
                .until(() -> request.apply(cluster.node(leaderId()).broker()).join(), result -> true);
    }
}
