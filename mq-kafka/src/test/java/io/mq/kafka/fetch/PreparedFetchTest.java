package io.mq.kafka.fetch;

import static io.mq.kafka.record.DataRequests.FETCH;
import static io.mq.kafka.record.DataRequests.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import io.mq.core.broker.client.KafkaTraffic;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestCertificates;
import io.mq.kafka.TestKafka;
import io.mq.kafka.TestUsers;
import io.mq.kafka.record.DataRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fetch returns one batch of ten records. Most tests change something while the second batch is prepared. */
class PreparedFetchTest {

    private final KnownLeadership leadership = new KnownLeadership();
    private final AtomicLong passedDays = new AtomicLong();
    private Duration lifetime = Duration.ofHours(1);

    @RegisterExtension
    final TestKafka kafka = TestKafka.with(
                    "mq.access.sign-in=optional",
                    "mq.storage.segment-bytes=256KiB",
                    "mq.retention.interval=100ms",
                    "mq.checkpoint.interval=100ms")
            .serving(node -> new FetchApis(node.broker(), null, false, lifetime).apis())
            .on(real -> new BrokerPlatform(
                    real.disk(),
                    () -> real.clock().instant().plus(Duration.ofDays(passedDays.get())),
                    () -> real.nanoClock().getAsLong()
                            + Duration.ofDays(passedDays.get()).toNanos(),
                    real.random(),
                    real.newNodeId(),
                    real.listener(),
                    leadership));

    private final FetchRequestData request = DataRequests.fetch("t", 0);
    private final FetchPartition wanted =
            request.topics().get(0).partitions().get(0).setPartitionMaxBytes(150_000);
    private RawClient client;
    private int partBytes;

    @BeforeEach
    void start() {
        leadership.update(true, Optional.empty());
        TestUsers.addUser(kafka, "kim", "admin");
        TestUsers.addToken(kafka, "mq_kim", "kim");
        client = connect();
        create("t", 2);
        publish();
    }

    @AfterEach
    void closedConnectionsLeaveNoMemory() throws Exception {
        kafka.closeClients();
        await().until(() -> memory().used() == 0);
    }

    private RawClient connect() {
        RawClient connection = kafka.connect();
        assertThat(TestUsers.bearer(connection, "mq_kim").errorCode()).isZero();
        return connection;
    }

    private Topic create(String name, int partitions) {
        return kafka.broker()
                .topics()
                .create(name, partitions, TopicConfig.DEFAULTS)
                .join()
                .topic();
    }

    private void alter(TopicConfig change) {
        kafka.broker().topics().alter("t", 0, change).join();
    }

    private long publish(String topic, int partition, List<Record> records) {
        return kafka.broker()
                .batchPublisher()
                .publish(topic, OptionalInt.of(partition), RecordBatch.of(records), Optional.empty())
                .join()
                .offset();
    }

    private void publish(Record.Header... headers) {
        publish("t", 0, batch("x", 10_000, headers));
    }

    private static List<Record> batch(String keyPrefix, int recordBytes, Record.Header... headers) {
        return IntStream.range(0, 10)
                .mapToObj(i -> Records.record(keyPrefix + i, "x".repeat(recordBytes), headers))
                .toList();
    }

    private MemoryAccount memory() {
        return kafka.broker().memory().account(Share.KAFKA_RESPONSES);
    }

    private KafkaTraffic traffic() {
        return kafka.sessions().clients().kafka();
    }

    private PartitionData fetch(long offset) {
        wanted.setFetchOffset(offset);
        return DataRequests.fetch(client, request, FETCH);
    }

    private static List<Long> offsets(PartitionData data) {
        return records((MemoryRecords) data.records()).stream()
                .map(record -> record.offset())
                .toList();
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    /** Fetches a batch, and waits until the next one, which has the same size, is all that is charged. */
    private void prepareAfter(long offset) {
        partBytes = fetch(offset).records().sizeInBytes();
        await().until(() -> memory().used() == partBytes);
    }

    private void prepareSecond() {
        publish("t", 0, batch("y", 10_000));
        prepareAfter(0);
    }

    private void assertDiscarded() {
        await().until(() -> traffic().discardedPreparedBytes() == partBytes);
        assertThat(traffic().usedPreparedBytes()).isZero();
    }

    private void restart() throws IOException {
        kafka.restart();
        client = connect();
    }

    @Test
    void preparedRecordsEqualThoseOfAReadAndComeWithTheCurrentEnd() throws IOException {
        publish();
        publish();
        // The node forgets which records have no TTL.
        restart();
        prepareAfter(0);
        publish();

        PartitionData prepared = fetch(10);

        await().until(() -> traffic().usedPreparedBytes() == partBytes);
        assertThat(prepared.highWatermark()).isEqualTo(40);
        assertThat(prepared).isEqualTo(DataRequests.fetch(connect(), request, FETCH));
    }

    @Test
    void sessionWhosePartitionsTakeTurnsUsesEveryPreparedByte() {
        SessionClient session = new SessionClient(client, create("wide", 48));
        for (int i = 0; i < 2 * 48; i++) {
            publish("wide", i % 48, batch("x", 14_000));
        }
        session.fetch();
        long bytes = 0;
        while (session.positions.values().stream().anyMatch(offset -> offset < 20)) {
            for (PartitionData data : session.fetch().values()) {
                long next = session.positions.get(data.partitionIndex());
                assertThat(offsets(data)).endsWith(next - 1);
                bytes += data.records().sizeInBytes();
            }
        }

        await().until(traffic()::usedPreparedBytes, Long.valueOf(bytes)::equals);
        assertThat(traffic().discardedPreparedBytes()).isZero();
    }

    @Test
    void recordsInPooledBuffersPassThroughTls() throws Exception {
        TestKafka secured = TestCertificates.securedNode();
        secured.start();
        try {
            TestUsers.addUser(secured, "kim", "admin");
            RawClient tls = secured.connect(TestCertificates.sockets(""));
            TestUsers.plain(tls, "kim", TestUsers.PASSWORD);
            String topic = DataRequests.topic(secured);
            for (String letter : List.of("a", "b")) {
                DataRequests.produce(tls, topic, DataRequests.batch(letter.repeat(600_000)));
            }

            for (int offset = 0; offset < 2; offset++) {
                assertThat(records(DataRequests.fetch(tls, topic, offset)))
                        .extracting(record -> record.value().get(599_999))
                        .containsExactly((byte) ('a' + offset));
            }
        } finally {
            secured.delete();
        }
    }

    @Test
    void seekDiscardsAndSuspendsPreparing() {
        prepareSecond();

        for (int i = 0; i < Preparations.SKIPS; i++) {
            assertThat(offsets(fetch(0))).isEqualTo(range(0, 10));
            assertDiscarded();
        }

        await().until(() -> {
            fetch(0);
            fetch(10);
            return traffic().usedPreparedBytes() > 0;
        });
    }

    @Test
    void partThatEndedWithTheLogIsNotUsedAfterAnAppend() {
        prepareSecond();
        publish("t", 0, batch("z", 1));
        fetch(10);

        assertDiscarded();
    }

    @Test
    void lowerLimitOfThePartitionHolds() {
        prepareSecond();
        wanted.setPartitionMaxBytes(35_000);

        assertThat(offsets(fetch(10))).isEqualTo(range(10, 13));
    }

    @Test
    void batchAboveThePartitionsLimitIsOnlyReturnedFirst() {
        publish("t", 0, batch("x", 20_000));
        publish("t", 0, batch("x", 20_000));
        request.topics().get(0).setPartitions(List.of(wanted, wanted.duplicate().setPartition(1)));
        prepareAfter(10);
        publish("t", 1, batch("x", 1));
        wanted.setFetchOffset(20);

        FetchResponseData response = client.call(request, FETCH);

        assertThat(response.responses().get(0).partitions())
                .extracting(data -> offsets(data).size())
                .containsExactly(0, 10);
    }

    @Test
    void newQuotaOfBytesHolds() {
        prepareSecond();
        TestUsers.put(kafka, new Quota(Subject.user("kim"), Map.of(QuotaLimit.CONSUME_BYTES, 35_000L)).toEntry());

        assertThat(offsets(fetch(10))).isEqualTo(range(10, 13));
    }

    @Test
    void newQuotaOfMessagesHolds() {
        prepareSecond();
        TestUsers.put(kafka, new Quota(Subject.user("kim"), Map.of(QuotaLimit.CONSUME_MESSAGES, 3L)).toEntry());

        assertThat(offsets(fetch(10))).isEqualTo(range(10, 13));
    }

    @Test
    void lostPermissionHolds() {
        prepareSecond();
        TestUsers.put(kafka, new AccessRule(false, Subject.user("kim"), Permission.parse("consume topic:t")).toEntry());

        assertThat(fetch(10).errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertDiscarded();
    }

    @Test
    void deposedLeaderReturnsNothing() {
        prepareSecond();
        leadership.update(false, Optional.empty());

        assertThat(fetch(10).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertDiscarded();
    }

    @Test
    void deletedRecordsStayDeleted() {
        prepareSecond();
        var topic = new DeleteRecordsTopic()
                .setName("t")
                .setPartitions(List.of(new DeleteRecordsPartition().setOffset(11)));
        client.call(new DeleteRecordsRequestData().setTimeoutMs(60_000).setTopics(List.of(topic)), 2);

        assertThat(fetch(10).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }

    @Test
    void recreatedTopicHasOnlyItsOwnRecords() {
        prepareSecond();
        kafka.broker().topics().delete("t").join();
        create("t", 2);
        publish();
        publish("t", 0, batch("z", 1));

        assertThat(records((MemoryRecords) fetch(10).records()))
                .extracting(record -> record.valueSize())
                .containsOnly(1);
    }

    @Test
    void compactedRecordsStayRemoved() {
        alter(TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT));
        publish("t", 0, batch("y", 10_000));
        publish("t", 0, batch("w", 10_000));
        prepareAfter(0);
        publish("t", 0, batch("y", 25_000));
        publish("t", 0, batch("z", 25_000));
        await().until(() -> kafka.broker()
                        .reader()
                        .fetch("t", 0, 10, 1, 1 << 20, Duration.ZERO)
                        .join()
                        .messages()
                        .get(0)
                        .offset()
                == 20);

        assertThat(offsets(fetch(10))).startsWith(20L);
    }

    @Test
    void recordsWithATtlExpire() {
        Record.Header hour = new Record.Header(Record.TTL_HEADER, "3600000");
        publish(hour);
        publish(hour);
        prepareAfter(10);
        passedDays.set(1);

        assertThat(offsets(fetch(20))).isEmpty();
    }

    @Test
    void topicWithATtlIsNotPrepared() {
        alter(TopicConfig.DEFAULTS.with(TopicSetting.TTL, Duration.ofHours(1)));
        publish();
        fetch(0);

        assertThat(offsets(fetch(10))).isEqualTo(range(10, 20));
        assertThat(traffic().usedPreparedBytes() + traffic().discardedPreparedBytes())
                .isZero();
    }

    @Test
    void changedTopicSettingsDiscard() {
        prepareSecond();
        alter(DataRequests.setting("message.timestamp.type", "LogAppendTime"));
        fetch(10);

        assertDiscarded();
    }

    @Test
    void anotherVersionDiscards() {
        prepareSecond();
        wanted.setFetchOffset(10);
        DataRequests.fetch(client, request, 9);

        assertDiscarded();
    }

    @Test
    void waitingFetchHoldsNothing() {
        prepareSecond();
        wanted.setFetchOffset(10);
        client.send(request.setMinBytes(150_000).setMaxWaitMs(30_000), FETCH);

        assertDiscarded();
    }

    @Test
    void recordsOfAnIdleClientAreFreed() throws IOException {
        lifetime = Duration.ofMillis(50);
        restart();
        publish();

        // On a busy machine, the time can be over before anything has been read.
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            boolean isFreed = traffic().discardedPreparedBytes() > 0;
            DataRequests.fetch(connect(), request, FETCH);
            return isFreed;
        });
        await().until(() -> memory().used() == 0);
    }

    @Test
    void nothingIsPreparedInTheSecondHalfOfTheShare() {
        publish();
        memory().charge(memory().limit() / 2);
        fetch(0);

        assertThat(offsets(fetch(10))).isEqualTo(range(10, 20));
        assertThat(traffic().usedPreparedBytes() + traffic().discardedPreparedBytes())
                .isZero();
        memory().release(memory().limit() / 2);
    }

    @Test
    void realFetchThatLacksMemoryGetsThatOfOtherConnections() throws IOException {
        kafka.set("mq.limits.in-flight-bytes-max=4MiB");
        restart();
        prepareSecond();
        long others = memory().limit() - (1 << 20);
        memory().charge(others);

        assertThat(records(DataRequests.fetch(connect(), "t", 0))).hasSize(20);
        assertDiscarded();
        memory().release(others);
    }
}
