package io.mq.kafka.fetch;

import static io.mq.kafka.record.DataRequests.FETCH;
import static io.mq.kafka.record.DataRequests.compressed;
import static io.mq.kafka.record.DataRequests.edited;
import static io.mq.kafka.record.DataRequests.fetch;
import static io.mq.kafka.record.DataRequests.produce;
import static io.mq.kafka.record.DataRequests.records;
import static io.mq.kafka.record.DataRequests.setting;
import static io.mq.kafka.record.DataRequests.topic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.luben.zstd.Zstd;
import io.mq.batch.RecordBatch;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code mq.kafka.fetch-compression=producer}, compressed batches are stored and fetched as they were sent. */
class ProducerCodecTest {

    private static final String SETTING = "mq.kafka.fetch-compression=";
    private static final List<String> CODECS = List.of("gzip", "none", "snappy", "lz4", "zstd");
    private static final SimpleRecord EXPIRED = record(0, "mq.expires", "1500000000000");

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with(SETTING + "producer");

    private final RawClient client = kafka.connect();
    private final String topic = topic(kafka);

    private static SimpleRecord record(int number, String header, String value) {
        Header[] headers = {new RecordHeader(header, value.getBytes(UTF_8))};
        return new SimpleRecord(1_000L + number % 7, ("key" + number).getBytes(UTF_8), new byte[1_000], headers);
    }

    private static MemoryRecords batch(String codec, int count) {
        return batch(
                codec,
                IntStream.range(0, count).mapToObj(i -> record(i, "h", "v")).toArray(SimpleRecord[]::new));
    }

    private static MemoryRecords batch(String codec, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records);
    }

    private static List<String> codecs(MemoryRecords fetched) {
        List<String> codecs = new ArrayList<>();
        fetched.batches().forEach(batch -> codecs.add(batch.compressionType().name));
        return codecs;
    }

    private static List<Long> offsets(MemoryRecords fetched) {
        return records(fetched).stream().map(Record::offset).toList();
    }

    private MemoryRecords send(FetchRequestData request, int version) {
        return (MemoryRecords) fetch(client, request, version).records();
    }

    private static RecordBatch forMqsClients(String topic, long offset) {
        ByteBuffer bytes = kafka.broker()
                .reader()
                .fetchBatches(topic, 0, offset, 1, Duration.ZERO)
                .join()
                .batches();
        RecordBatch batch = RecordBatch.wrap(bytes);
        assertThat(batch.damage()).isEmpty();
        assertThat(batch.isServerOnly()).isFalse();
        return batch;
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void kafkasConsumersGetTheSentBytesAndMqsGetTheSameRecords(String codec) {
        MemoryRecords sent = batch(codec, 300);
        produce(client, topic, sent);
        assertThat(fetch(client, topic, 0).buffer()).isEqualTo(sent.buffer());

        produce(client, topic, batch("none", 300));
        assertThat(forMqsClients(topic, 0).records())
                .isEqualTo(forMqsClients(topic, 300).records());
    }

    @Test
    void javasClientReadsATopicWithEveryCodec() throws Exception {
        for (String codec : CODECS) {
            kafka.producer("compression.type=" + codec)
                    .send(new ProducerRecord<>(topic, codec.getBytes(UTF_8)))
                    .get();
        }
        var consumer = kafka.consumer("auto.offset.reset=earliest");
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        List<String> values = new ArrayList<>();

        await().pollInSameThread().atMost(TestKafka.TIMEOUT).untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(new String(record.value(), UTF_8)));
            assertThat(values).isEqualTo(CODECS);
        });
        assertThat(codecs(fetch(client, topic, 0))).isEqualTo(CODECS);
    }

    @Test
    void fetchVersionWithoutZstdGetsThoseBatchesUncompressed() {
        produce(client, topic, batch("zstd", 1));
        produce(client, topic, batch("gzip", 1));

        assertThat(codecs(send(fetch(topic, 0), 9))).containsExactly("none", "gzip");
        assertThat(codecs(send(fetch(topic, 0), 10))).containsExactly("zstd", "gzip");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "uncompressed"})
    void topicsCodecOverridesTheProducers(String codec) {
        String fixed = topic(kafka, setting("compression.type", codec));
        CODECS.forEach(sent -> produce(client, fixed, batch(sent, 1)));

        MemoryRecords fetched = fetch(client, fixed, 0);
        assertThat(codecs(fetched)).containsOnly(codec.replace("uncompressed", "none"));
        assertThat(offsets(fetched)).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void sizeLimitsCountCompressedBytes() {
        MemoryRecords sent = batch("zstd", 500);
        IntStream.range(0, 10).forEach(i -> produce(client, topic, sent));
        int size = sent.sizeInBytes();

        assertThat(fetch(client, topic, 0).sizeInBytes()).isEqualTo(10 * size);
        assertThat(send(fetch(topic, 0).setMaxBytes(4 * size - 1), FETCH).sizeInBytes())
                .isEqualTo(3 * size);
        assertThat(offsets(send(fetch(topic, 0).setMaxBytes(1), FETCH))).containsExactly(0L);
    }

    @Test
    void trimmedRecordsNeverLeaveAndTheRestKeepsItsCodec() throws Exception {
        produce(client, topic, batch("gzip", 300));
        produce(client, topic, batch("gzip", 1));
        kafka.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(299)))
                .all()
                .get();

        assertThat(offsets(fetch(client, topic, 299))).containsExactly(299L, 300L);
        assertThat(codecs(fetch(client, topic, 299))).containsOnly("gzip");
        assertThat(forMqsClients(topic, 299).count()).isEqualTo(1);
    }

    @Test
    void expiredRecordsNeverLeaveAndTheRestKeepsItsCodec() {
        produce(client, topic, batch("snappy", 1));
        produce(client, topic, batch("snappy", EXPIRED, record(1, "h", "v")));
        String shortLived = topic(kafka, TopicConfig.DEFAULTS.with(TopicSetting.TTL, Duration.ofMillis(1)));
        produce(client, shortLived, batch("snappy", 1));

        assertThat(offsets(fetch(client, topic, 0))).containsExactly(0L, 2L);
        assertThat(codecs(fetch(client, topic, 0))).containsOnly("snappy");
        await().atMost(TestKafka.TIMEOUT)
                .until(() -> offsets(fetch(client, shortLived, 0)).isEmpty());
    }

    @Test
    void compactedTopicStillRefusesRecordsWithATtlOrWithoutAKey() {
        String compacted = topic(kafka, TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT));

        for (SimpleRecord refused : List.of(EXPIRED, new SimpleRecord(1, new byte[1]))) {
            assertThat(produce(client, compacted, batch("lz4", refused)).errorCode())
                    .isEqualTo(Errors.INVALID_RECORD.code());
        }
        assertThat(produce(client, compacted, batch("lz4", 1)).baseOffset()).isZero();
    }

    @Test
    void irregularOffsetsAndMissingTimestampsAreCorrected() {
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(1_000), Compression.gzip().build(), TimestampType.CREATE_TIME, 0);
        builder.appendWithOffset(0, record(0, "h", "v"));
        builder.appendWithOffset(9, record(1, "h", "v"));
        produce(
                client,
                topic,
                edited(builder.build(), bytes -> bytes.putInt(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET, 1)));
        produce(client, topic, batch("gzip", record(0, "h", "v"), new SimpleRecord(new byte[1])));

        assertThat(offsets(fetch(client, topic, 0))).containsExactly(0L, 1L, 2L, 3L);
        assertThat(records(fetch(client, topic, 0))).allMatch(record -> record.timestamp() > 0);
    }

    /** Java's client reads any negative length as null, but librdkafka fails at it. */
    @Test
    void irregularNullLengthIsCorrected() {
        MemoryRecords regular = batch("none", new SimpleRecord(1, new byte[1]));
        int keyLengthAt = DefaultRecordBatch.RECORD_BATCH_OVERHEAD + 4;
        MemoryRecords irregular =
                edited(batch("none", new SimpleRecord(1, new byte[1])), bytes -> bytes.put(keyLengthAt, (byte) 3));
        produce(client, topic, compressed(irregular, CompressionType.ZSTD, Zstd::compress));

        assertThat(fetch(client, topic, 0).buffer())
                .isEqualTo(compressed(regular, CompressionType.ZSTD, Zstd::compress)
                        .buffer());
    }

    @Test
    void lz4BlockWithAMatchNearItsEndStaysReadable() {
        MemoryRecords plain = batch("none", new SimpleRecord(1, new byte[40]));
        MemoryRecords sent = compressed(plain, CompressionType.LZ4, ProducerCodecTest::lz4WithLateMatch);
        assertThat(records(sent)).isEqualTo(records(plain));

        assertThat(produce(client, topic, sent).errorCode()).isZero();
        produce(client, topic, plain);

        assertThat(forMqsClients(topic, 0).baseOffset()).isZero();
        assertThat(forMqsClients(topic, 0).records())
                .isEqualTo(forMqsClients(topic, 1).records());
    }

    /** Encodes the content's last nine bytes, which must be zeros, as a match of four and five literals. */
    private static byte[] lz4WithLateMatch(byte[] content) {
        int literals = content.length - 9;
        byte[] header = HexFormat.of().parseHex("04224d18604082");
        byte[] ending = HexFormat.of().parseHex("0100500000000000");
        int blockBytes = 2 + literals + ending.length;
        return ByteBuffer.allocate(header.length + blockBytes + 2 * Integer.BYTES)
                .put(header)
                .putInt(Integer.reverseBytes(blockBytes))
                .put((byte) 0xF0)
                .put((byte) (literals - 15))
                .put(content, 0, literals)
                .put(ending)
                .array();
    }

    @Test
    void logAppendTimeReplacesTheProducersTimestamps() {
        String stamped = topic(kafka, setting("message.timestamp.type", "LogAppendTime"));
        long time = produce(client, stamped, batch("zstd", 2)).logAppendTimeMs();

        assertThat(records(fetch(client, stamped, 0)))
                .extracting(Record::timestamp)
                .containsExactly(time, time);
        assertThat(records(fetch(client, stamped, 1)))
                .extracting(Record::timestamp)
                .containsExactly(time);
    }

    @Test
    void batchKeepsItsCodecOnlyIfTheSettingIsOnWhenItIsProducedAndFetched() throws IOException {
        produce(client, topic, batch("snappy", 2));
        try {
            kafka.set(SETTING + "none").restart();
            produce(kafka.connect(), topic, batch("gzip", 1));

            MemoryRecords fetched = fetch(kafka.connect(), topic, 0);
            assertThat(codecs(fetched)).containsExactly("none");
            assertThat(offsets(fetched)).containsExactly(0L, 1L, 2L);
        } finally {
            kafka.set(SETTING + "producer").restart();
        }
        assertThat(codecs(fetch(kafka.connect(), topic, 0))).containsExactly("snappy", "none");
    }
}
