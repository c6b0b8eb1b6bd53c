package io.mq.grpc.wire;

import com.google.protobuf.Timestamp;
import io.mq.batch.EncodedHeaders;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.message.MessageId;
import io.mq.core.message.Names;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.lease.LeaseTerms;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Result;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.DeliveryState;
import io.mq.proto.Message;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Encodes the {@link ConsumeResponse}s that have an entry for each queue message. Apart from the compact form and
 * ack ranges, they equal the protobuf objects of {@link QueueMessages}, which take longer to build and serialize.
 */
public final class WorkerResponses {

    /** The expected size of the tags, lengths and numbers of a message. */
    private static final int MESSAGE_OVERHEAD_BYTES = 48;

    private static final int HEADER_OVERHEAD_BYTES = 12;
    private static final int ID_AND_TOKEN_BYTES = 56;
    private static final int SHARED_FIELDS_BYTES = Names.CHARS_MAX + ID_AND_TOKEN_BYTES;
    private static final int TYPICAL_RESULT_BYTES = 48;

    private static final int MAP_KEY = 1;
    private static final int MAP_VALUE = 2;

    private WorkerResponses() {}

    /**
     * @param creditBytes the total {@linkplain Record#sizeInBytes size} of the messages
     * @param isCompact whether to write common fields once. There must then be at least one message, and all must
     *     have the same partition and lease id.
     */
    public static RawResponse leased(
            List<LeasedMessage> messages, LeaseTerms terms, long creditBytes, boolean isCompact) {
        long expectedBytes = creditBytes + (isCompact ? SHARED_FIELDS_BYTES : 0);
        for (LeasedMessage leased : messages) {
            expectedBytes += overheadOf(leased.message(), isCompact);
        }
        ProtoOutput out = new ProtoOutput(Math.toIntExact(expectedBytes));
        if (isCompact) {
            out.message(ReceiveResponse.SHARED_FIELD_NUMBER, sharedFields(messages.get(0)));
        }
        Instant previousTime = null;
        for (LeasedMessage leased : messages) {
            QueuedRecord message = leased.message();
            int start = out.begin(ReceiveResponse.MESSAGES_FIELD_NUMBER);
            writeContent(message.record(), out);
            out.number(Message.PARTITION_FIELD_NUMBER, message.partition());
            out.number(Message.OFFSET_FIELD_NUMBER, message.offset());
            out.number(Message.DELIVERY_ATTEMPT_FIELD_NUMBER, leased.attempt());
            if (!isCompact) {
                writeIdentifiers(leased, out);
            }
            if (!isCompact || !message.appendTime().equals(previousTime)) {
                writeTimestamp(message.appendTime(), out);
            }
            previousTime = message.appendTime();
            out.end(start);
        }
        return () -> EncodedMessage.field(ConsumeResponse.LEASED_FIELD_NUMBER, out.written(), rest -> {
            rest.message(ReceiveResponse.LEASE_FIELD_NUMBER, Times.toProto(terms.duration()));
            rest.number(ReceiveResponse.CREDIT_BYTES_FIELD_NUMBER, creditBytes);
            terms.timeLimit()
                    .ifPresent(limit -> rest.message(ReceiveResponse.TIME_LIMIT_FIELD_NUMBER, Times.toProto(limit)));
            rest.number(ReceiveResponse.MAX_ATTEMPTS_FIELD_NUMBER, terms.maxAttempts());
        });
    }

    private static int overheadOf(QueuedRecord message, boolean isCompact) {
        return MESSAGE_OVERHEAD_BYTES
                + HEADER_OVERHEAD_BYTES * message.record().headers().size()
                + (isCompact ? 0 : message.topic().name().length() + ID_AND_TOKEN_BYTES);
    }

    private static SharedFields sharedFields(LeasedMessage leased) {
        Topic topic = leased.message().topic();
        return SharedFields.newBuilder()
                .setTopic(topic.name())
                .setMessageIdPrefix(
                        MessageId.prefixOf(topic.partition(leased.message().partition())))
                .setTokenSuffix(leased.tokenSuffix())
                .build();
    }

    private static void writeContent(Record record, ProtoOutput out) {
        out.bytes(Message.PAYLOAD_FIELD_NUMBER, record.payload());
        if (record.key().isPresent()) {
            out.bytes(Message.KEY_FIELD_NUMBER, record.key().get());
        }
        if (record.createTimeMillis().isPresent()) {
            out.optionalNumber(
                    Message.CREATE_TIME_FIELD_NUMBER, record.createTimeMillis().getAsLong());
        }
        out.number(Message.NULL_PAYLOAD_FIELD_NUMBER, record.isTombstone() ? 1 : 0);
        writeHeaderMap(record.headers(), out);
        if (record.needsHeaderList()) {
            for (Header header : record.headers()) {
                out.message(Message.HEADER_LIST_FIELD_NUMBER, RecordMessages.toProto(header));
            }
        }
    }

    /** A repeated name needs no special care, because protobuf parsers keep its last value. */
    private static void writeHeaderMap(List<Header> headers, ProtoOutput out) {
        if (headers instanceof EncodedHeaders encoded) {
            for (int i = 0; i < encoded.size(); i++) {
                if (encoded.isText(i)) {
                    out.bytes(Message.HEADERS_FIELD_NUMBER, encoded.entry(i));
                }
            }
            return;
        }
        for (Header header : headers) {
            if (header.isText()) {
                int start = out.begin(Message.HEADERS_FIELD_NUMBER);
                out.string(MAP_KEY, header.name());
                out.string(MAP_VALUE, header.value());
                out.end(start);
            }
        }
    }

    private static void writeIdentifiers(LeasedMessage leased, ProtoOutput out) {
        String id = leased.message().messageId();
        out.ascii(Message.TOPIC_FIELD_NUMBER, leased.message().topic().name());
        out.ascii(Message.MESSAGE_ID_FIELD_NUMBER, id);
        out.ascii(Message.TOKEN_FIELD_NUMBER, id + leased.tokenSuffix());
    }

    private static void writeTimestamp(Instant time, ProtoOutput out) {
        int start = out.begin(Message.TIMESTAMP_FIELD_NUMBER);
        out.number(Timestamp.SECONDS_FIELD_NUMBER, time.getEpochSecond());
        out.number(Timestamp.NANOS_FIELD_NUMBER, time.getNano());
        out.end(start);
    }

    /** @param results one for each settled message */
    public static RawResponse settled(List<Settlement> requested, List<Result> results) {
        ProtoOutput out = new ProtoOutput(TYPICAL_RESULT_BYTES * requested.size());
        int position = 0;
        for (Settlement settlement : requested) {
            Result first = results.get(position++);
            int start = out.begin(SettleResponse.RESULTS_FIELD_NUMBER);
            out.string(SettleResult.TOKEN_FIELD_NUMBER, settlement.getToken());
            out.number(SettleResult.ACTION_FIELD_NUMBER, settlement.getActionValue());
            writeResult(first, out);
            if (settlement.getFollowingCount() > 0) {
                writeFollowing(first, results.subList(position, position + settlement.getFollowingCount()), out);
                position += settlement.getFollowingCount();
            }
            out.end(start);
        }
        return () -> EncodedMessage.field(ConsumeResponse.SETTLED_FIELD_NUMBER, out.written(), rest -> {});
    }

    private static void writeFollowing(Result first, List<Result> following, ProtoOutput out) {
        if (allEqual(following, first)) {
            return;
        }
        for (Result result : following) {
            int start = out.begin(SettleResult.FOLLOWING_RESULTS_FIELD_NUMBER);
            writeResult(result, out);
            out.end(start);
        }
    }

    private static boolean allEqual(List<Result> results, Result expected) {
        for (Result result : results) {
            // Equal results are usually the same object, which Objects.equals tests first.
            if (!Objects.equals(result, expected)) {
                return false;
            }
        }
        return true;
    }

    private static void writeResult(Result result, ProtoOutput out) {
        if (result.state().isPresent()) {
            DeliveryState state = DeliveryState.valueOf(result.state().get().name());
            out.number(SettleResult.STATE_FIELD_NUMBER, state.getNumber());
        }
        if (result.failure().isPresent()) {
            out.message(
                    SettleResult.FAILED_FIELD_NUMBER,
                    StatusMapping.toFailed(result.failure().get()));
        }
    }
}
