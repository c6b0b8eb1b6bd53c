package io.mq.core.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.MemoryObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A broker whose cache holds one segment. Partitions 0 and 1 of its topic have the segments 0-2, 3-5 and 6. Offset
 * {@code n} of partition {@code p} was appended at {@code second(2 * n + p)}. Partition 2 is empty.
 */
abstract class ColdTopicFixture {

    static final String TOPIC = "t";
    static final List<Long> OFFSETS = List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L);

    final SimulatedDisk disk = new SimulatedDisk();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    final MemoryObjectStore store = new MemoryObjectStore();
    final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), disk)
            .withObjectStore(store)
            .set("mq.delivery.threads", "1")
            .set("mq.retention.interval", "100ms")
            .set("mq.storage.tier-cache-bytes", "64KiB");

    @BeforeEach
    void publish() {
        fixture.start();
        fixture.create(TOPIC, 3);
        for (int i = 0; i < 2 * OFFSETS.size(); i++) {
            fixture.publish(TOPIC, i % 2, "x".repeat(20_000));
            fixture.passTime(Duration.ofSeconds(1));
        }
    }

    @AfterEach
    void close() throws IOException {
        unblocked.complete(null);
        try (fixture) {
            assertThat(broker().status().corruptionCount()).isZero();
        }
    }

    Broker broker() {
        return fixture.broker();
    }

    static Instant second(int number) {
        return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(number);
    }

    /** Evicts all full segments of the topics, and restarts the broker to empty its memory caches. */
    void evict(String... topics) throws IOException {
        for (String topic : topics) {
            broker().topics()
                    .alter(topic, 0, TopicConfig.DEFAULTS.withLocalRetention(Duration.ofSeconds(1)))
                    .join();
        }
        fixture.passTime(Duration.ofSeconds(1));
        eventually(() -> assertThat(disk.files().stream()
                        .filter(file ->
                                file.toString().matches(".*/topics/(" + String.join("|", topics) + ")-.*[.]log"))
                        .map(Path::getParent))
                .doesNotHaveDuplicates());
        fixture.restart();
    }

    void blockStore() {
        store.hook = (method, key) -> unblocked.join();
    }

    void repairStore() {
        store.setReachable(true);
        unblocked.complete(null);
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion);
    }

    static void assertFails(CompletableFuture<?> call, Reason reason) {
        assertThat(Failures.cause(catchThrowable(call::join))).isInstanceOfSatisfying(BrokerException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e.retryAfter()).isPresent();
        });
    }
}
