package io.mq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.mq.batch.EncodedHeaders;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordCodec;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.delivery.Delivery;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.message.Expiry;
import io.mq.core.message.MessageId;
import io.mq.proto.Message;
import io.mq.proto.PublishResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Converts published and delivered messages between their protobuf form and the broker's types. */
public final class RecordMessages {

    private RecordMessages() {}

    public static PublishRequest request(io.mq.proto.PublishRequest request) {
        return new PublishRequest(
                request.getTopic(),
                request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty(),
                request.hasTtl()
                        ? Expiry.withTtl(record(request), Times.duration("ttl", request.getTtl()))
                        : record(request),
                request.getDlq(),
                durability(request.getDurability()),
                switch (request.getDueCase()) {
                    case DELIVER_AT -> due(request.getDeliverAt());
                    case DELAY -> due(request.getDelay());
                    case DUE_NOT_SET -> Due.NOW;
                });
    }

    public static Due due(Timestamp time) {
        return new Due.At(Times.instant("deliver_at", time));
    }

    public static Due due(com.google.protobuf.Duration delay) {
        return new Due.After(Times.duration("delay", delay));
    }

    public static List<Header> headers(Map<String, String> given) {
        List<Header> headers = new ArrayList<>(given.size());
        given.forEach((name, value) -> headers.add(new Header(name, value)));
        return headers;
    }

    private static Record record(io.mq.proto.PublishRequest request) {

        return new Record(
                request.hasKey() ? Optional.of(request.getKey().asReadOnlyByteBuffer()) : Optional.empty(),
                request.getPayload().asReadOnlyByteBuffer(),
                headers(request.getHeadersMap()));
    }

    public static Optional<Durability> durability(io.mq.proto.Durability durability) {
        return switch (durability) {
            case DURABILITY_UNSPECIFIED -> Optional.empty();
            case WRITTEN -> Optional.of(Durability.WRITTEN);
            case FSYNCED -> Optional.of(Durability.FSYNCED);
            case REPLICATED -> Optional.of(Durability.REPLICATED);
            case UNRECOGNIZED ->
                throw BrokerException.of(
                        Reason.INVALID_FIELD,
                        "durability must be WRITTEN, FSYNCED, REPLICATED or unset",
                        Map.of("field", "durability"));
        };
    }

    public static PublishResponse toProto(Published published) {
        return PublishResponse.newBuilder()
                .setMessageId(published.messageId())
                .setScheduleId(published.scheduleId().orElse(""))
                .setPartition(published.partition().partition())
                .setOffset(published.offset())
                .setTimestamp(Times.toProto(published.appendTime()))
                .setDurability(toProto(published.durability()))
                .build();
    }

    public static io.mq.proto.Durability toProto(Durability durability) {
        return switch (durability) {
            case WRITTEN -> io.mq.proto.Durability.WRITTEN;
            case FSYNCED -> io.mq.proto.Durability.FSYNCED;
            case REPLICATED -> io.mq.proto.Durability.REPLICATED;
        };
    }

    public static Message toProto(Fetched fetched, Fetched.Message message) {
        return content(message.record())
                .setTopic(fetched.topic().name())
                .setPartition(fetched.partition().partition())
                .setOffset(message.offset())
                .setMessageId(fetched.messageId(message))
                .setTimestamp(Times.toProto(message.appendTime()))
                .build();
    }

    /**
     * Builds a message from the stored record and its delivery metadata, such as the topic and offset.
     *
     * @throws InvalidBatchException if the record is malformed
     */
    public static Message toProto(Delivery delivery) {
        return content(delivery.record())
                .setTopic(delivery.topic().name())
                .setPartition(delivery.partition())
                .setOffset(delivery.offset())
                .setMessageId(MessageId.of(delivery.topic().partition(delivery.partition()), delivery.offset()))
                .setTimestamp(Times.toProto(delivery.appendTimeMillis()))
                .setDeliveryAttempt(delivery.attempt())
                .build();
    }

    /**
     * Parses a stored record directly as a {@link Message}. This works because both formats use the same protobuf field
     * numbers (2, 3 and 6) for key, payload and headers.
     */
    private static Message.Builder content(ByteBuffer record) {
        if (RecordCodec.hasManyHeaders(record)) {
            return decodedContent(record);
        }
        CodedInputStream in = CodedInputStream.newInstance(record);
        try {
            Message.Builder content = Message.newBuilder().mergeFrom(in);
            in.checkLastTagWas(0);
            return content.clearToken();
        } catch (IOException e) {
            // Fall back to the record decoder. Either the record is malformed, or it has unknown fields whose numbers
            // mean something else in {@link Message}.
            return decodedContent(record);
        }
    }

    private static Message.Builder decodedContent(ByteBuffer record) {
        RecordCodec.requireReadable(record.duplicate());
        return content(RecordCodec.decodeCompactly(record));
    }

    public static Message.Builder content(Record record) {
        Message.Builder content = Message.newBuilder()
                .setPayload(ByteString.copyFrom(record.payload().duplicate()));
        record.key().ifPresent(key -> content.setKey(ByteString.copyFrom(key.duplicate())));
        if (record.headers() instanceof EncodedHeaders encoded) {
            return content.setUnknownFields(asField(encoded));
        }
        record.headers().forEach(header -> content.putHeaders(header.name(), header.value()));
        return content;
    }

    static io.mq.proto.Record toRecord(Record record) {
        Message.Builder content = content(record);
        var converted = io.mq.proto.Record.newBuilder()
                .setPayload(content.getPayload())
                .putAllHeaders(content.getHeadersMap())
                .setUnknownFields(content.getUnknownFields());
        if (content.hasKey()) {
            converted.setKey(content.getKey());
        }
        return converted.build();
    }

    /**
     * Wraps the encoded headers as protobuf unknown fields, to save memory. The client receives the same bytes as from
     * the {@code headers} map, but building that map would take several times as much heap.
     */
    private static UnknownFieldSet asField(EncodedHeaders headers) {
        UnknownFieldSet.Field.Builder entries = UnknownFieldSet.Field.newBuilder();
        for (int number = 0; number < headers.size(); number++) {
            entries.addLengthDelimited(UnsafeByteOperations.unsafeWrap(headers.entry(number)));
        }
        return UnknownFieldSet.newBuilder()
                .addField(Message.HEADERS_FIELD_NUMBER, entries.build())
                .build();
    }
}
