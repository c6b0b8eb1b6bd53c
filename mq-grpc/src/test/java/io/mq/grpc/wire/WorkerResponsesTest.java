package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.ExtendedRecords;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.error.BrokerException;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.lease.LeaseTerms;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Result;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Message;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directly encoded responses parse to the same values as those built from generated classes. */
class WorkerResponsesTest {

    private static final Topic TOPIC = new Topic(1, "t", 300, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);
    private static final List<String> TEXTS = List.of("", "a", "Grüße", "😀", "x".repeat(200));

    private final Random random = new Random(1);

    @Test
    void randomMessagesMatch() throws IOException {
        for (int count = 0; count < 40; count++) {
            assertSameAsGenerated(Stream.generate(() -> message(random.nextInt(200), random.nextInt(4)))
                    .limit(count)
                    .toList());
        }
    }

    @Test
    void compactResponseOmitsOnlyWhatCanBeDerived() throws IOException {
        List<LeasedMessage> messages = IntStream.range(0, 6)
                .mapToObj(i -> new LeasedMessage(
                        new QueuedRecord(
                                TOPIC,
                                17,
                                3L * i,
                                Instant.ofEpochMilli(i / 2 % 2),
                                message(i, i).message().record()),
                        i,
                        "-f0"))
                .toList();

        ReceiveResponse compact = ConsumeResponse.parseFrom(
                        WorkerResponses.leased(messages, new LeaseTerms(Duration.ZERO, Optional.empty(), 5), 0, true)
                                .stream())
                .getLeased();

        SharedFields shared = compact.getShared();
        for (int i = 0; i < messages.size(); i++) {
            Message.Builder full = QueueMessages.toProto(messages.get(i)).toBuilder();
            assertThat(shared.getTopic()).isEqualTo(full.getTopic());
            assertThat(shared.getMessageIdPrefix() + full.getOffset()).isEqualTo(full.getMessageId());
            assertThat(full.getMessageId() + shared.getTokenSuffix()).isEqualTo(full.getToken());
            full.clearTopic().clearMessageId().clearToken();
            assertThat(compact.getMessages(i)).isEqualTo((i % 2 == 0 ? full : full.clearTimestamp()).build());
        }
    }

    @Test
    void messagesWithExtendedFieldsMatch() throws IOException {
        for (int i = 0; i < 100; i++) {
            Record record = ExtendedRecords.any(random).withCreateTime(i);
            Record lazy = RecordCodec.decodeLazily(
                    RecordBatch.of(List.of(record)).records().get(0));
            assertSameAsGenerated(Stream.of(record, lazy)
                    .map(form -> new LeasedMessage(new QueuedRecord(TOPIC, 0, 0, Instant.EPOCH, form), 1, "-f0"))
                    .toList());
        }
    }

    @Test
    void messageWithLazilyDecodedHeadersMatches() throws IOException {
        assertSameAsGenerated(List.of(message(10, 2000)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1 << 7, 1 << 14, 1 << 21})
    void nestedMessageIsMovedWhenItsLengthNeedsAnotherByte(int boundary) throws IOException {
        for (int size = boundary - 6; size <= boundary; size++) {
            ByteBuffer payload = bytes(size);
            ProtoOutput out = new ProtoOutput(0);
            int start = out.begin(ReceiveResponse.MESSAGES_FIELD_NUMBER);
            out.bytes(Message.PAYLOAD_FIELD_NUMBER, payload);
            out.end(start);
            Message parsed = ReceiveResponse.parseFrom(out.written()).getMessages(0);
            assertThat(parsed.getPayload().asReadOnlyByteBuffer()).isEqualTo(payload);
        }
    }

    @Test
    void settlementResultsMatch() throws IOException {
        List<Result> results = new ArrayList<>();
        for (DeliveryState state : DeliveryState.values()) {
            results.add(new Result(Optional.of(state), Optional.empty()));
            results.add(Result.of(BrokerException.notLeading(text())));
        }
        List<Settlement> requested = IntStream.range(0, results.size())
                .mapToObj(i -> Settlement.newBuilder()
                        .setToken(text())
                        .setActionValue(i - 1)
                        .build())
                .toList();
        assertThat(ConsumeResponse.parseFrom(WorkerResponses.settled(requested, results).stream())
                        .getSettled())
                .isEqualTo(QueueMessages.toProto(requested, results));
    }

    @Test
    void emptySettleRequestGetsASettledResponse() throws IOException {
        assertThat(ConsumeResponse.parseFrom(WorkerResponses.settled(List.of(), List.of()).stream())
                        .hasSettled())
                .isTrue();
    }

    private void assertSameAsGenerated(List<LeasedMessage> messages) throws IOException {
        Duration lease = Duration.ofMillis(1500);
        LeaseTerms terms = new LeaseTerms(
                lease,
                Optional.of(Duration.ofDays(21).minusMillis(1)).filter(limit -> random.nextBoolean()),
                random.nextBoolean() ? -1 : 5);
        // A size that is too small makes the buffer grow.
        long creditBytes = 7;
        ConsumeResponse expected = ConsumeResponse.newBuilder()
                .setLeased(QueueMessages.toProto(messages, terms).toBuilder().setCreditBytes(creditBytes))
                .build();
        assertThat(ConsumeResponse.parseFrom(WorkerResponses.leased(messages, terms, creditBytes, false).stream()))
                .isEqualTo(ConsumeResponse.parseFrom(expected.toByteString()));
    }

    private LeasedMessage message(int payloadBytes, int headers) {
        Record record = new Record(
                random.nextBoolean() ? Optional.of(bytes(random.nextInt(3))) : Optional.empty(),
                bytes(payloadBytes),
                Stream.generate(() -> new Header(text(), text())).limit(headers).toList());
        QueuedRecord stored = new QueuedRecord(
                TOPIC,
                random.nextInt(TOPIC.partitions()),
                random.nextLong() >>> random.nextInt(1, 64),
                Instant.ofEpochMilli(random.nextLong() >> random.nextInt(20, 64)),
                RecordCodec.decodeCompactly(
                        RecordBatch.of(List.of(record)).records().get(0)));
        return new LeasedMessage(stored, random.nextInt(200), "-f0");
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private ByteBuffer bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
