package io.mq.grpc.wire;

import com.google.protobuf.Timestamp;
import io.mq.batch.EncodedHeaders;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.queue.LeasedMessage;
import io.mq.core.queue.QueuedRecord;
import io.mq.core.queue.Settlement.Result;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.DeliveryState;
import io.mq.proto.Message;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Encodes the {@link ConsumeResponse}s that have an entry for each queue message. They have the same content as the
 * protobuf objects of {@link QueueMessages}, which take longer to build and serialize.
 */
public final class WorkerResponses {

    /** The expected size of the tags, lengths and numbers of a message. */
    private static final int MESSAGE_OVERHEAD_BYTES = 48;

    private static final int HEADER_OVERHEAD_BYTES = 12;
    private static final int TYPICAL_RESULT_BYTES = 48;

    private static final int MAP_KEY = 1;
    private static final int MAP_VALUE = 2;

    private WorkerResponses() {}

    /** @param creditBytes the total {@linkplain Record#sizeInBytes size} of the messages */
    public static RawResponse leased(List<LeasedMessage> messages, Duration lease, long creditBytes) {
        long expectedBytes = creditBytes;
        for (LeasedMessage leased : messages) {
            expectedBytes += overheadOf(leased);
        }
        ProtoOutput out = new ProtoOutput(Math.toIntExact(expectedBytes));
        for (LeasedMessage leased : messages) {
            int start = out.begin(ReceiveResponse.MESSAGES_FIELD_NUMBER);
            writeContent(leased.message().record(), out);
            writeDelivery(leased, out);
            out.end(start);
        }
        return () -> EncodedMessage.field(ConsumeResponse.LEASED_FIELD_NUMBER, out.written(), rest -> {
            rest.writeMessage(ReceiveResponse.LEASE_FIELD_NUMBER, Times.toProto(lease));
            rest.writeInt64(ReceiveResponse.CREDIT_BYTES_FIELD_NUMBER, creditBytes);
        });
    }

    private static int overheadOf(LeasedMessage leased) {
        return MESSAGE_OVERHEAD_BYTES
                + HEADER_OVERHEAD_BYTES * leased.message().record().headers().size()
                + leased.message().topic().name().length()
                + leased.messageId().length()
                + leased.token().length();
    }

    private static void writeContent(Record record, ProtoOutput out) {
        out.bytes(Message.PAYLOAD_FIELD_NUMBER, record.payload());
        if (record.key().isPresent()) {
            out.bytes(Message.KEY_FIELD_NUMBER, record.key().get());
        }
        // A repeated name needs no special care, because protobuf parsers keep its last value.
        if (record.headers() instanceof EncodedHeaders encoded) {
            for (int i = 0; i < encoded.size(); i++) {
                out.bytes(Message.HEADERS_FIELD_NUMBER, encoded.entry(i));
            }
            return;
        }
        for (Header header : record.headers()) {
            int start = out.begin(Message.HEADERS_FIELD_NUMBER);
            out.string(MAP_KEY, header.name());
            out.string(MAP_VALUE, header.value());
            out.end(start);
        }
    }

    private static void writeDelivery(LeasedMessage leased, ProtoOutput out) {
        QueuedRecord message = leased.message();
        out.ascii(Message.TOPIC_FIELD_NUMBER, message.topic().name());
        out.number(Message.PARTITION_FIELD_NUMBER, message.partition());
        out.number(Message.OFFSET_FIELD_NUMBER, message.offset());
        out.ascii(Message.MESSAGE_ID_FIELD_NUMBER, leased.messageId());
        Instant time = message.appendTime();
        int start = out.begin(Message.TIMESTAMP_FIELD_NUMBER);
        out.number(Timestamp.SECONDS_FIELD_NUMBER, time.getEpochSecond());
        out.number(Timestamp.NANOS_FIELD_NUMBER, time.getNano());
        out.end(start);
        out.number(Message.DELIVERY_ATTEMPT_FIELD_NUMBER, leased.attempt());
        out.ascii(Message.TOKEN_FIELD_NUMBER, leased.token());
    }

    public static RawResponse settled(List<Settlement> requested, List<Result> results) {
        ProtoOutput out = new ProtoOutput(TYPICAL_RESULT_BYTES * results.size());
        for (int i = 0; i < results.size(); i++) {
            int start = out.begin(SettleResponse.RESULTS_FIELD_NUMBER);
            writeResult(requested.get(i), results.get(i), out);
            out.end(start);
        }
        return () -> EncodedMessage.field(ConsumeResponse.SETTLED_FIELD_NUMBER, out.written(), rest -> {});
    }

    private static void writeResult(Settlement requested, Result result, ProtoOutput out) {
        out.string(SettleResult.TOKEN_FIELD_NUMBER, requested.getToken());
        if (result.state().isPresent()) {
            DeliveryState state = DeliveryState.valueOf(result.state().get().name());
            out.number(SettleResult.STATE_FIELD_NUMBER, state.getNumber());
        }
        if (result.failure().isPresent()) {
            out.message(
                    SettleResult.FAILED_FIELD_NUMBER,
                    StatusMapping.toFailed(result.failure().get()));
        }
        out.number(SettleResult.ACTION_FIELD_NUMBER, requested.getActionValue());
    }
}
