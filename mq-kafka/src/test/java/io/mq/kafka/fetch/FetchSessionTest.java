package io.mq.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.batch.Seeds;
import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.client.KafkaTraffic;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.capacity.Capacities;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestUsers;
import io.mq.kafka.metadata.TopicIds;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sessions, turns and topic ids. */
class FetchSessionTest {

    private static final KnownLeadership LEADERSHIP = new KnownLeadership();
    private static final AtomicInteger TOPICS = new AtomicInteger();

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with("mq.access.sign-in=optional")
            .withHeapBytes(256 << 20)
            .on(real -> new BrokerPlatform(
                    real.disk(),
                    real.clock(),
                    real.nanoClock(),
                    real.random(),
                    real.newNodeId(),
                    real.listener(),
                    LEADERSHIP));

    private final MemoryAccount memory = kafka.broker().memory().account(Share.CONNECTIONS);
    private final KafkaTraffic traffic = kafka.sessions().clients().kafka();

    @BeforeAll
    static void addUsers() {
        LEADERSHIP.update(true, Optional.empty());
        for (String user : new String[] {"kim", "lee"}) {
            TestUsers.addUser(kafka, user, "admin");
            TestUsers.addToken(kafka, "mq_" + user, user);
        }
    }

    @BeforeEach
    void awaitClosedSessions() {
        await().until(() -> memory.used() == 0 && traffic.fetchSessions() == 0);
    }

    private static RawClient connect(String user) {
        RawClient connection = kafka.connect();
        assertThat(TestUsers.bearer(connection, "mq_" + user).errorCode()).isZero();
        return connection;
    }

    private static Topic create(String name, int partitions) {
        return kafka.broker()
                .topics()
                .create(name, partitions, TopicConfig.DEFAULTS)
                .join()
                .topic();
    }

    private static SessionClient clientOfNewTopic(int partitions) {
        return new SessionClient(connect("kim"), create("t" + TOPICS.incrementAndGet(), partitions));
    }

    private static void publish(Topic topic, int partition, int records) {
        publish(topic, partition, records, "m");
    }

    private static void publish(Topic topic, int partition, int records, String text) {
        RecordBatch batch = RecordBatch.of(Collections.nCopies(records, Records.record(text)));
        kafka.broker()
                .batchPublisher()
                .publish(topic.name(), OptionalInt.of(partition), batch, Optional.empty())
                .join();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 11, 12, 13, 14, 15, 16, 17, 18})
    void messageCostsTheSameTrafficHoweverManyPartitionsAreIdle(int version) {
        SessionClient client = clientOfNewTopic(20);
        client.version = version;
        assertThat(client.fetch()).hasSize(20);
        assertThat(client.fetch()).isEmpty();

        client.waitMillis = 30_000;
        client.connection.send(client.nextRequest(), version);
        publish(client.topic, 7, 1);

        assertThat(client.receive()).containsOnlyKeys(7);
        ObjectSerializationCache sizes = new ObjectSerializationCache();
        assertThat(client.response.data().size(sizes, (short) version)
                        + client.nextRequest().size(sizes, (short) version))
                .isLessThan(250);
    }

    @Test
    void clientKnowsEachEndAndGetsEachRecordThroughRandomChanges() {
        Seeds.forEach(3, random -> {
            SessionClient client = clientOfNewTopic(5);
            long[] ends = new long[5];
            Map<Integer, Long> knownEnds = new HashMap<>();
            for (int step = 0; step < 100; step++) {
                int number = random.nextInt(ends.length);
                switch (random.nextInt(4)) {
                    case 0 -> {
                        publish(client.topic, number, 3);
                        ends[number] += 3;
                    }
                    case 1 -> client.positions.remove(number);
                    case 2 -> client.positions.put(number, random.nextLong(ends[number] + 1));
                    default -> {
                        client.bytesMax = random.nextBoolean() ? 1 : 1 << 20;
                        client.fetch().forEach((listed, data) -> knownEnds.put(listed, data.highWatermark()));
                        knownEnds.keySet().retainAll(client.positions.keySet());
                        client.positions.forEach((wanted, offset) -> {
                            assertThat(knownEnds).containsEntry(wanted, ends[wanted]);
                            assertThat(offset).isBetween(client.bytesMax == 1 ? 0 : ends[wanted], ends[wanted]);
                        });
                    }
                }
            }
        });
    }

    /** Returns a client of four busy partitions and an empty one, whose responses hold one record. */
    private static SessionClient clientOfBusyTopic(boolean wantsSession) {
        SessionClient client = clientOfNewTopic(5);
        client.wantsSession = wantsSession;
        client.bytesMax = 1;
        for (int number = 0; number < 4; number++) {
            publish(client.topic, number, 1_000);
        }
        return client;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void busyPartitionsTakeTurnsAndAQuietOneGoesFirst(boolean wantsSession) {
        SessionClient client = clientOfBusyTopic(wantsSession);
        for (int i = 0; i < 9; i++) {
            client.fetch();
        }
        publish(client.topic, 4, 1);
        client.fetch();

        assertThat(client.positions.values()).containsExactly(3L, 2L, 2L, 2L, 1L);
        assertThat(client.response.sessionId() > 0).isEqualTo(wantsSession);
    }

    /** Such a batch waits for an empty response, and ends the one that it does not fit. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeBatchesNeitherStarveNorStarveOthers(boolean wantsSession) {
        SessionClient client = clientOfNewTopic(4);
        client.wantsSession = wantsSession;
        client.bytesMax = 300_000;
        String large = "x".repeat(100_000);

        for (int fetch = 0; fetch < 4; fetch++) {
            for (int number = 0; number < 4; number++) {
                publish(client.topic, number, 2, number < 3 ? large : "m");
            }
            client.fetch();
        }

        assertThat(client.positions.values()).containsExactly(4L, 2L, 2L, 6L);
    }

    @Test
    void partitionsKeepTheirTurnsWhileRequestsLeaveThemOut() {
        SessionClient one = clientOfBusyTopic(false);
        SessionClient other = clientOfBusyTopic(false);
        other.connection = one.connection;
        for (int i = 0; i < 4; i++) {
            assertThat(one.fetch().keySet()).containsExactly(0, 1, 2, 3, 4);
            other.fetch();
        }

        assertThat(one.positions.values()).containsExactly(1L, 1L, 1L, 1L, 0L);
    }

    @Test
    void sessionGivesWayToConsumersAndPartitionsStillGetTurns() {
        SessionClient client = clientOfBusyTopic(true);
        client.fetch();
        long others = memory.limit() / 3 * 2;

        memory.charge(others);
        assertThat(client.fetchError()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        while (client.positions.get(3) == 0) {
            assertThat(client.fetch()).hasSize(5);
        }
        memory.release(others);

        assertThat(client.positions.get(0)).isLessThan(1_000);
        assertThat(traffic.fetchSessions()).isZero();
        client.fetch();
        assertThat(traffic.fetchSessions()).isOne();
    }

    @Test
    void fullPartWarnsAndDeclinesSessionsUntilAClientVanishes() throws IOException {
        SessionClient large = clientOfNewTopic(1);
        SessionClient late = new SessionClient(connect("lee"), large.topic);
        int fitting = (int) (memory.limit() / 4 / 600);
        large.want(0, fitting);
        large.fetch();
        long refused = traffic.refusedFetchSessions();

        assertThat(late.fetchError()).isEqualTo(Errors.NONE);
        assertThat(late.response.sessionId()).isZero();
        assertThat(traffic.refusedFetchSessions()).isEqualTo(refused + 1);
        assertThat(memory.used()).isGreaterThan(memory.limit() / 4);
        Capacities limits = memory.capacities();
        limits.sample();
        assertThat(limits.warnings()).anyMatch(text -> text.matches(".*connections/fetch-sessions.*user 'kim'.*"));
        assertThat(limits.problems()).isEmpty();

        large.connection.close();
        await().until(() -> memory.used() < memory.limit() / 8);
        late.fetch();
        assertThat(late.response.sessionId()).isPositive();
        late.want(0, fitting + 1);
        assertThat(late.fetchError()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    private static Errors errorOf(RawClient connection, int id, int epoch, int version) {
        FetchResponseData response =
                connection.call(new FetchRequestData().setSessionId(id).setSessionEpoch(epoch), version);
        return Errors.forCode(response.errorCode());
    }

    @Test
    void onlyItsOwnersNextRequestUsesOrClosesASession() {
        SessionClient client = clientOfNewTopic(1);
        client.fetch();
        int id = client.response.sessionId();
        RawClient other = connect("lee");

        assertThat(errorOf(other, id, 1, 13)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(errorOf(other, 0, 1, 13)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(errorOf(other, id, -1, 13)).isEqualTo(Errors.NONE);
        assertThat(errorOf(client.connection, id + 1, 1, 13)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(errorOf(client.connection, id, 2, 13)).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(errorOf(client.connection, id, 1, 12)).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(errorOf(client.connection, id, 1, 13)).isEqualTo(Errors.NONE);

        assertThat(errorOf(client.connection, id, -1, 13)).isEqualTo(Errors.NONE);
        assertThat(traffic.fetchSessions()).isZero();
        assertThat(errorOf(client.connection, id, 2, 13)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void permissionIsCheckedForPartitionsThatARequestOnlyImplies() {
        SessionClient client = clientOfNewTopic(1);
        client.fetch();
        var rule = new AccessRule(false, Subject.user("kim"), Permission.parse("consume topic:" + client.topic.name()))
                .toEntry();
        TestUsers.put(kafka, rule);
        publish(client.topic, 0, 1);

        assertThat(client.fetchError()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(client.positions).containsEntry(0, 0L);
        kafka.broker().accessEntries().delete(rule.key()).join();
        client.fetch();
        assertThat(client.positions).containsEntry(0, 1L);
    }

    @Test
    void sessionReportsALostLeadershipAndItsReturn() {
        SessionClient client = clientOfNewTopic(1);
        client.fetch();

        LEADERSHIP.update(false, Optional.empty());
        Errors deposed = client.fetchError();
        LEADERSHIP.update(true, Optional.empty());

        assertThat(deposed).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(client.fetchError()).isEqualTo(Errors.NONE);
        assertThat(client.fetch()).isEmpty();
    }

    @Test
    void idOfADeletedTopicDoesNotReadItsSuccessor() {
        SessionClient client = clientOfNewTopic(1);
        client.fetch();
        int id = client.response.sessionId();
        kafka.broker().topics().delete(client.topic.name()).join();
        assertThat(client.fetchError()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        Topic successor = create(client.topic.name(), 1);
        publish(successor, 0, 1);

        assertThat(client.fetchError()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        client.topic = successor;
        assertThat(client.fetchError()).isEqualTo(Errors.NONE);
        assertThat(client.positions).containsEntry(0, 1L);
        assertThat(client.response.sessionId()).isEqualTo(id);
    }

    /** After a restore, a new topic gets the catalog id of one that the snapshot lacked. */
    @Test
    void idFromBeforeARestoreIsUnknownUnlessTheNodeLags() {
        SessionClient client = clientOfNewTopic(1);
        client.topic = new Topic(client.topic.id(), "lost", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);

        LEADERSHIP.setLagging(true);
        Errors lagging = client.fetchError();
        LEADERSHIP.setLagging(false);

        assertThat(lagging).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(client.fetchError()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    /** In a rolling upgrade, a client may learn an id from a node of 0.5.0 and use it at a newer one. */
    @Test
    void idsAreThoseOfEarlierReleases() {
        Topic topic = new Topic(7, "t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.ofEpochMilli(42));

        assertThat(TopicIds.of(topic)).isEqualTo(new Uuid(42, 0x6d71_0000_0000_0007L));
    }

    @Test
    void restartEndsTheSessionAndKeepsTheTopicsId() throws IOException {
        SessionClient client = clientOfNewTopic(1);
        client.fetch();
        kafka.restart();
        client.connection = connect("kim");

        assertThat(client.fetchError()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(client.fetchError()).isEqualTo(Errors.NONE);
    }
}
