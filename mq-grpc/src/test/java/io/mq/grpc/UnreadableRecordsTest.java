package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.luben.zstd.Zstd;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status.Code;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordCodec;
import io.mq.batch.Seeds;
import io.mq.core.broker.metrics.TopicCounters;
import io.mq.core.error.Reason;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.ConsumeInit;
import io.mq.proto.Failed;
import io.mq.proto.FetchRequest;
import io.mq.proto.PeekRequest;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.Record;
import io.mq.proto.RecordBatch;
import io.mq.proto.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The server rejects a record that some clients could not decode. If such a record is stored anyway, it does not stop
 * any consumer.
 */
class UnreadableRecordsTest {

    private static final ByteString GOOD = record("good");

    /** Records with Latin-1 text in a header value and in a header name. */
    private static final ByteString BAD_VALUE = withHeader("colour".getBytes(StandardCharsets.UTF_8), latin1("grün"));

    private static final ByteString BAD_NAME = withHeader(latin1("größe"), latin1("12"));

    private static final ByteString MALFORMED_RECORD = ByteString.copyFromUtf8("this is no mq.Record");

    /**
     * A valid record with unknown fields. Parsing it directly as an mq.Message would fail, because field 8 is the
     * timestamp there, and these bytes are not a valid timestamp.
     */
    private static final ByteString OTHER_FIELDS =
            field(8, new byte[] {1, 2, 3}).concat(field(1, latin1("ü"))).concat(record("with other fields"));

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 1);
    }

    private static ByteString record(String payload) {
        return Record.newBuilder()
                .setPayload(ByteString.copyFromUtf8(payload))
                .build()
                .toByteString();
    }

    private static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static ByteString field(int number, byte[] content) {
        return ByteString.copyFrom(new byte[] {(byte) (number << 3 | 2), (byte) content.length})
                .concat(ByteString.copyFrom(content));
    }

    private static ByteString withHeader(byte[] name, byte[] value) {
        return record("with a header")
                .concat(field(3, field(1, name).concat(field(2, value)).toByteArray()));
    }

    private static ByteString region(ByteString... records) {
        return Stream.of(records)
                .map(record -> field(1, record.toByteArray()))
                .reduce(ByteString.EMPTY, ByteString::concat);
    }

    private static RecordBatch batch(ByteString... records) {
        ByteString region = region(records);
        return ProducedBatches.withChecksum(records.length, 0, region, region.size())
                .build();
    }

    private static RecordBatch compressed(ByteString... records) {
        ByteString region = region(records);
        return ProducedBatches.withChecksum(
                        records.length, 2, ByteString.copyFrom(Zstd.compress(region.toByteArray())), region.size())
                .build();
    }

    private long publish(RecordBatch batch) {
        return server.queue()
                .publishBatch(PublishBatchRequest.newBuilder()
                        .setTopic("t")
                        .setBatch(batch)
                        .build())
                .getBaseOffset();
    }

    @Test
    void invalidUtf8ErrorNamesRecordAndHeader() {
        assertThatCall(() -> publish(batch(GOOD, GOOD, BAD_VALUE)))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.INVALID_BATCH)
                .hasFieldViolation("batch")
                .hasText("record 2", "value of header 'colour'", "UTF-8");
        assertThatCall(() -> publish(batch(GOOD, BAD_NAME)))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasText("record 1", "name of header 'gr", "UTF-8");
        assertThat(publish(batch(GOOD))).isZero();
    }

    @Test
    void rejectsMalformedRecord() {
        assertThatCall(() -> publish(batch(GOOD, MALFORMED_RECORD)))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.INVALID_BATCH)
                .hasText("record 1", "mq.Record");
    }

    @Test
    void frameWithMalformedRecordIsRejectedWithoutEndingStream() throws Exception {
        PublishStreamClient frames = PublishStreamClient.open(server.calls());
        frames.init("t", 0);
        Failed failed = frames.publish(0, batch(BAD_VALUE)).getFailed();
        assertThat(failed.getReason()).isEqualTo(Reason.INVALID_BATCH.name());
        assertThat(failed.getMessage()).contains("record 0", "'colour'", "UTF-8");
        assertThat(frames.publish(0, batch(GOOD)).hasWritten()).isTrue();
    }

    @Test
    void compressedRecordsAreCheckedWhenValidationIsEnabled() {
        var _ = server.queue()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("t")
                        .setConfig(TopicConfig.newBuilder().setValidateCompressed(true))
                        .build());
        assertThatCall(() -> publish(compressed(GOOD, BAD_VALUE)))
                .hasCode(Code.INVALID_ARGUMENT)
                .hasReason(Reason.INVALID_BATCH)
                .hasText("record 1", "'colour'", "UTF-8");
    }

    /** Stores malformed records. They are put in compressed batches, which the broker does not validate by default. */
    private void store() {
        publish(compressed(GOOD, BAD_VALUE, MALFORMED_RECORD));
        publish(ProducedBatches.notCompressed());
        publish(compressed(BAD_NAME, OTHER_FIELDS));
        publish(batch(GOOD));
    }

    private static final List<String> READABLE = List.of("good", "with other fields", "good");

    private TopicCounters counters() {
        return server.broker()
                .status()
                .counters()
                .of(server.broker().topics().describe("t").topic());
    }

    @Test
    void subscribeSkipsAndCountsUnreadableRecords() {
        store();

        SubscribeClient tail = server.subscribe(Requests.reader("t"));

        assertThat(tail.awaitTexts(3)).isEqualTo(READABLE);
        assertThat(tail.messages()).extracting(io.mq.proto.Message::getOffset).containsExactly(0L, 7L, 8L);
        assertThat(server.publish("t", "live").getOffset()).isEqualTo(9);
        assertThat(tail.awaitTexts(4)).endsWith("live");
        await().until(() -> counters().unreadableMessages() == 6);
        assertThat(counters().deliveredMessages()).isEqualTo(4);
    }

    @Test
    void queueGroupSkipsUnreadableRecords() {
        store();
        ReceiveRequest request = ReceiveRequest.newBuilder()
                .setTopic("t")
                .setConsumerGroup("g")
                .setMessagesMax(10)
                .build();

        assertThat(server.queue().receive(request).getMessagesList())
                .extracting(Requests::text)
                .isEqualTo(READABLE);
    }

    @Test
    void peekAndMessageFetchSkipAndCountUnreadableRecords() {
        store();

        assertThat(server.queue()
                        .peek(PeekRequest.newBuilder().setTopic("t").build())
                        .getMessagesList())
                .extracting(Requests::text)
                .isEqualTo(READABLE);
        assertThat(server.broker()
                        .reader()
                        .fetch("t", 0, 1, 100, 1 << 20, Duration.ZERO)
                        .join()
                        .messages())
                .extracting(message -> message.offset())
                .containsExactly(7L, 8L);
        assertThat(counters().unreadableMessages()).isEqualTo(12);
    }

    /** Batches are delivered byte for byte, so the client that decodes them decides how to handle malformed records. */
    @Test
    void batchReadsReturnUnreadableRecordsUnchanged() throws Exception {
        store();

        ConsumeClient consumption = ConsumeClient.open(server.calls());
        consumption.init(ConsumeInit.newBuilder().addTopics("t").build());
        consumption.credit(100, 1 << 20);
        List<RecordBatch> consumed = consumption.nextBatches().getBatchesList();
        List<RecordBatch> fetched = server.queue()
                .fetch(FetchRequest.newBuilder().setTopic("t").build())
                .getBatchesList();

        assertThat(consumed).isEqualTo(fetched).hasSize(4);
        assertThat(consumed.get(0).getRecords())
                .isEqualTo(compressed(GOOD, BAD_VALUE, MALFORMED_RECORD).getRecords());
        assertThat(counters().unreadableMessages()).isZero();
    }

    /** Code generated by protobuf, in any language, must be able to decode every record that the server accepts. */
    @Test
    void protobufParsesEveryAcceptedRecord() {
        ByteString[] samples = {
            GOOD, BAD_NAME, OTHER_FIELDS, withHeader("größe".getBytes(StandardCharsets.UTF_8), latin1("1"))
        };
        int[] readable = {0};
        Seeds.forEach(20_000, random -> {
            byte[] bytes = samples[random.nextInt(samples.length)].toByteArray();
            for (int i = random.nextInt(3); i > 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            if (isReadable(bytes)) {
                readable[0]++;
                assertThat(isRecord(bytes)).as("parsed by protobuf").isTrue();
            }
        });
        assertThat(readable[0]).isPositive();
    }

    private static boolean isReadable(byte[] bytes) {
        try {
            RecordCodec.requireReadable(java.nio.ByteBuffer.wrap(bytes));
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    private static boolean isRecord(byte[] bytes) {
        try {
            var _ = Record.parseFrom(bytes);
            return true;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
