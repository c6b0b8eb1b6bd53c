package io.mq.kafka.produce;

import static io.mq.kafka.record.DataRequests.batch;
import static io.mq.kafka.record.DataRequests.fetch;
import static io.mq.kafka.record.DataRequests.idempotent;
import static io.mq.kafka.record.DataRequests.produce;
import static io.mq.kafka.record.DataRequests.setting;
import static io.mq.kafka.record.DataRequests.topic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.mq.batch.Record;
import io.mq.core.LogRecorder;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.kafka.RawClient;
import io.mq.kafka.TestKafka;
import io.mq.kafka.record.DataRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionRatioEstimator;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How compression affects what a topic accepts and stores. */
class CompressedTopicsTest {

    private static final int LIMIT = 100_000;
    private static final TopicConfig LIMITED = TopicConfig.DEFAULTS.with(TopicSetting.MESSAGE_BYTES_MAX, LIMIT);
    private static final String TEXT = "x".repeat(2 * LIMIT);

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with();

    private final RawClient client = kafka.connect();

    private Errors send(String topic, String codec, byte[] value) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(value));
        return Errors.forCode(produce(client, topic, records).errorCode());
    }

    private static void publish(String topic, boolean isDeadLetter) {
        Record record = new Record(Optional.empty(), ByteBuffer.wrap(TEXT.getBytes(UTF_8)), List.of());
        kafka.broker()
                .publisher()
                .publish(new PublishRequest(topic, OptionalInt.empty(), record, isDeadLetter, Optional.empty()))
                .join();
    }

    private static long storedBytes(String topic) {
        return kafka.broker().topics().describe(topic).partitions().get(0).bytes();
    }

    private static byte[] noise(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void recordMayFitEitherCompressedOrUncompressed(String codec) {
        String topic = topic(kafka, LIMITED.with(TopicSetting.VALIDATE_COMPRESSED, true));

        assertThat(send(topic, codec, new byte[1 << 20])).isEqualTo(Errors.NONE);
        assertThat(send(topic, codec, noise(LIMIT))).isEqualTo(Errors.NONE);

        assertThat(send(topic, codec, new byte[(1 << 20) + 1])).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(send(topic, codec, noise(LIMIT + 1))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(send(topic, "none", new byte[LIMIT + 1])).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void topicCanLimitHowFarARecordExpands() {
        String topic = topic(kafka, LIMITED.with(setting("max.decompressed.message.bytes", "150000")));

        assertThat(send(topic, "zstd", new byte[150_000])).isEqualTo(Errors.NONE);
        assertThat(send(topic, "zstd", new byte[150_001])).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void limitThatWasAboveTheNodesAppliesOnceTheNodesIsHigher() {
        String topic = topic(kafka, setting("max.message.bytes", "1000"));

        assertThat(send(topic, "none", new byte[1001])).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void consumerCanPublishARecordAboveTheTopicsLimitAsADeadLetter() {
        String topic = topic(kafka, LIMITED);

        publish(topic, true);

        assertThat(DataRequests.values(kafka, topic + ".dlq")).containsExactly(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void topicsCodecCompressesWhatKafkaProducersSend(String codec) {
        String topic = topic(kafka, setting("compression.type", codec));

        produce(client, topic, batch(TEXT));
        send(topic, "lz4", TEXT.getBytes(UTF_8));

        assertThat(storedBytes(topic)).isLessThan(LIMIT / 10);
        assertThat(DataRequests.values(kafka, topic)).containsExactly(TEXT, TEXT);
    }

    @Test
    void fetchedZstdFrameStatesItsContentSize() {
        String topic = topic(kafka, setting("compression.type", "zstd"));
        send(topic, "zstd", new byte[1 << 20]);

        byte[] batch = Utils.toArray(fetch(client, topic, 0).buffer());

        byte[] frame = Arrays.copyOfRange(batch, DefaultRecordBatch.RECORD_BATCH_OVERHEAD, batch.length);
        assertThat(Zstd.getFrameContentSize(frame)).isGreaterThan(1 << 20);
    }

    /** MirrorMaker relies on this. Its producer fills batches by the compression ratio that it has seen. */
    @Test
    void batchThatExpandsBeyondTheNodesLimitIsLoggedAndJavasProducerSplitsIt() throws Exception {
        // Another test's refusal would throttle the warning.
        kafka.restart();
        String topic = topic(kafka);
        CompressionRatioEstimator.setEstimation(topic, CompressionType.ZSTD, 0.005f);
        var producer = kafka.producer(
                "client.id=mirror", "compression.type=zstd", "enable.idempotence=true", "linger.ms=60000");
        List<Future<RecordMetadata>> sent = new ArrayList<>();

        try (LogRecorder log = LogRecorder.ofWarnings()) {
            for (int i = 0; i < 1_500; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, new byte[4_000])));
            }
            producer.flush();

            assertThat(log.texts())
                    .anySatisfy(text -> assertThat(text).contains("'mirror'", topic, "mq.limits.message-bytes-max"));
        }
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).get().offset()).isEqualTo(i);
        }
    }

    /** A program on mq's own APIs that never compresses needs no codec to read its batches. */
    @Test
    void topicsCodecLeavesOtherProducersBatchesAsSent() {
        String topic = topic(kafka, setting("compression.type", "zstd"));

        publish(topic, false);

        assertThat(storedBytes(topic)).isGreaterThan(TEXT.length());
    }

    @Test
    void compressedBatchKeepsItsSequenceNumberAcrossARestart() throws IOException {
        String topic = topic(kafka, setting("compression.type", "zstd"));
        produce(client, topic, idempotent(1, 0, 0, TEXT));
        kafka.restart();

        assertThat(produce(kafka.connect(), topic, idempotent(1, 0, 0, TEXT)).baseOffset())
                .isZero();
        assertThat(DataRequests.values(kafka, topic)).containsExactly(TEXT);
    }

    @Test
    void batchThatWouldGrowStaysUncompressed() {
        String plain = topic(kafka);
        String compressed = topic(kafka, setting("compression.type", "lz4"));

        send(plain, "none", noise(LIMIT));
        send(compressed, "none", noise(LIMIT));

        assertThat(storedBytes(compressed)).isEqualTo(storedBytes(plain)).isGreaterThan(LIMIT);
    }

    @Test
    void uncompressedTopicStoresAndLimitsTheDecompressedRecords() {
        String topic = topic(kafka, LIMITED.with(setting("compression.type", "uncompressed")));

        assertThat(send(topic, "zstd", new byte[LIMIT + 1])).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(send(topic, "zstd", new byte[LIMIT])).isEqualTo(Errors.NONE);
        assertThat(storedBytes(topic)).isGreaterThan(LIMIT);
    }
}
