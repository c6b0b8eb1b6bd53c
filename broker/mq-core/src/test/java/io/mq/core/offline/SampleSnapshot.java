package io.mq.core.offline;

import static io.mq.batch.Records.record;
import static io.mq.core.error.ExpectedErrors.reason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.ScramVerifier;
import io.mq.core.access.Secret;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.backup.SnapshotJob;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.tier.TierObjects;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.Reason;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.group.KafkaGroupId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** Takes a snapshot with every kind of state, and checks that a restored broker has all of it. */
final class SampleSnapshot {

    static final String KEY_SETTING = "mq.encryption.master-key";
    static final String KEY = "5a".repeat(32);
    static final long PRODUCER = 7;

    /** The retention of the topic {@code orders}. */
    static final Duration RETENTION = Duration.ofDays(30);

    private static final Duration SOON = Duration.ofMinutes(1);

    /** The time between the first message and the snapshot. */
    private static final Duration AGE = Duration.ofHours(2);

    /** Not in the recorded store, like {@link #SECRET} and {@link #KAFKA_ID}. */
    static final User SCRAM_USER =
            new User("bob", Optional.of("hash"), Optional.of(new ScramVerifier("keys")), Set.of(), "");

    static final Secret SECRET = new Secret("name", "value");
    static final KafkaGroupId KAFKA_ID = KafkaGroupId.of("back:billing");

    private static final User ALICE = new User("alice", Optional.of("hash"), Set.of("viewer"), "");
    private static final AccessRule RULE =
            new AccessRule(true, Subject.user("alice"), Permission.parse("publish topic:orders"));
    private static final List<String> HISTORY = List.of("a".repeat(65_000), "b".repeat(1000), "c");

    private SampleSnapshot() {}

    static BrokerFixture node(Path root, Disk disk) {
        // These nodes share their topic keys, so they must not generate the same nonces.
        return new BrokerFixture(root, disk)
                .withSeed(new SecureRandom().nextLong())
                .set(KEY_SETTING, KEY)
                .set("mq.retention.interval", "100ms");
    }

    /** Writes two snapshots to a store. The second has a segment with two parts. */
    static void take(Path data, Path store) throws IOException {
        try (BrokerFixture node =
                node(data, new NioDisk()).set("mq.store.url", "file:" + store).set("mq.checkpoint.interval", "100ms")) {
            Broker broker = node.start();
            broker.accessEntries().put(ALICE.toEntry(), Expected.NOTHING).join();
            broker.accessEntries().put(SCRAM_USER.toEntry(), Expected.NOTHING).join();
            broker.accessEntries().put(SECRET.toEntry(), Expected.NOTHING).join();
            broker.accessEntries().put(RULE.toEntry(), Expected.NOTHING).join();
            broker.topics().create("orders", 2, retaining(RETENTION)).join();
            broker.batchPublisher()
                    .start(ProducerOpenRequest.of("orders", PRODUCER))
                    .join();
            node.publish("orders", 0, "first");
            broker.groups().commit("billing", "orders", 0, 1, "note").join();
            broker.batchPublisher()
                    .publish(
                            "orders",
                            OptionalInt.of(1),
                            RecordBatch.of(List.of(record("scheduled"))),
                            Optional.empty(),
                            new Due.After(Duration.ofDays(1)))
                    .join();
            broker.topics()
                    .create("history", 1, TopicConfig.DEFAULTS.withLocalRetention(Duration.ofHours(1)))
                    .join();
            HISTORY.forEach(payload -> node.publish("history", payload));
            fillQueue(node);
            await().atMost(SOON)
                    .until(() -> !TierObjects.of(node.store().load()).isEmpty());
            snapshot(broker);
            node.publish("orders", 0, "second");
            KafkaGroups kafka = broker.groups().kafka();
            kafka.ids().claim(kafka.elect(0).join(), KAFKA_ID).join();
            broker.groups().commit(KAFKA_ID.name(), "orders", 0, 1, "").join();
            snapshot(broker);
        }
    }

    private static void fillQueue(BrokerFixture node) {
        Broker broker = node.broker();
        broker.topics().create("jobs", 1, retaining(Duration.ofHours(1))).join();
        process(node, "kept", Settlement.Action.PARK);
        node.passTime(AGE);
        await().atMost(SOON).until(() -> start(node, "jobs") == 1);
        process(node, "done", Settlement.Action.ACK);
        process(node, "dead", Settlement.Action.REJECT);
        await().atMost(SOON)
                .ignoreExceptionsMatching(reason(Reason.TOPIC_NOT_FOUND))
                .until(() -> node.fetch("jobs.dlq", 0, 0).size() == 1);
        node.publish("jobs", "ready");
    }

    private static void process(BrokerFixture node, String payload, Settlement.Action action) {
        node.publish("jobs", payload);
        Settlement settlement = new Settlement(receive(node).get(0).token(), action, Optional.empty(), "");
        node.broker().queues().settle("jobs", "workers", List.of(settlement)).join();
    }

    static List<LeasedMessage> receive(BrokerFixture node) {
        return node.broker()
                .queues()
                .receive(new WorkRequest("jobs", "workers", "w", "test", Optional.empty()), 10, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    static TopicConfig retaining(Duration retention) {
        return new TopicConfig(Optional.of(retention), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());
    }

    static long start(BrokerFixture node, String topic) {
        return node.broker().topics().describe(topic).partitions().get(0).start();
    }

    static void snapshot(Broker broker) {
        String job = broker.snapshots().create(false).id();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(broker.snapshots().job(job))
                        .returns(SnapshotJob.State.SUCCEEDED, SnapshotJob::state));
    }

    static void assertRestored(BrokerFixture node) {
        node.passTime(AGE);
        Broker broker = node.start();

        assertThat(broker.accessEntries().policy().user("alice")).contains(ALICE);
        assertThat(broker.accessEntries().policy().contains(RULE.toEntry().key()))
                .isTrue();
        assertThat(node.fetch("orders", 0, 0)).containsExactly("first", "second");
        assertThat(broker.reader()
                        .fetch("orders", 0, 0, 10, 1000, Duration.ZERO)
                        .join()
                        .messages())
                .extracting(message -> message.offset() + " " + message.appendTime())
                .containsExactly("0 2026-01-01T00:00:00Z", "1 2026-01-01T02:00:00Z");
        assertThat(broker.groups().commit("billing", "orders", 0, 0, "").join().offset())
                .isEqualTo(1);
        assertThat(node.publish("orders", 0, "third").offset()).isEqualTo(2);
        for (int offset = 0; offset < HISTORY.size(); offset++) {
            assertThat(node.fetch("history", 0, offset)).startsWith(HISTORY.get(offset));
        }

        assertThat(start(node, "jobs")).isEqualTo(1);
        assertThat(node.fetch("jobs.dlq", 0, 0)).containsExactly("dead");
        assertThat(broker.queues().statistics("workers").get(0).count(DeliveryState.PARKED))
                .isEqualTo(1);
        assertThat(receive(node))
                .extracting(leased -> leased.message().record().payload())
                .containsExactly(record("ready").payload());
        assertThat(broker.queues().operations().kept("jobs", 0, 0).join().messages())
                .extracting(kept -> kept.record().payload())
                .containsExactly(record("kept").payload());

        assertThat(node.fetch("orders", 1, 0)).isEmpty();
        node.passTime(Duration.ofDays(1));
        await().atMost(SOON).until(() -> node.fetch("orders", 1, 0).equals(List.of("scheduled")));
    }
}
