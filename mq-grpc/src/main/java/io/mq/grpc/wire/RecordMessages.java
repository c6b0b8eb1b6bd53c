package io.mq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.mq.batch.EncodedHeaders;
import io.mq.batch.HeaderLists;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordCodec;
import io.mq.batch.RecordReader;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.delivery.Delivery;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.Due;
import io.mq.core.message.MessageId;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Expiry;
import io.mq.proto.Message;
import io.mq.proto.PublishResponse;
import io.mq.proto.RawHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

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
                },
                deduplicationId(request.getDeduplicationId()));
    }

    public static Optional<DeduplicationId> deduplicationId(String text) {
        return DeduplicationId.parse("deduplication_id", text);
    }

    public static Due due(Timestamp time) {
        return new Due.At(Times.instant("deliver_at", time));
    }

    public static Due due(com.google.protobuf.Duration delay) {
        return new Due.After(Times.duration("delay", delay));
    }

    public static List<Header> headers(Map<String, String> given) {
        return HeaderLists.merge(List.of(), given);
    }

    private static Record record(io.mq.proto.PublishRequest request) {
        return record(
                request.hasKey() ? request.getKey() : null,
                request.getPayload(),
                HeaderLists.merge(headers(request.getHeaderListList()), request.getHeadersMap()),
                request.hasCreateTime() ? OptionalLong.of(request.getCreateTime()) : OptionalLong.empty(),
                request.getNullPayload());
    }

    static Record record(io.mq.proto.Record record) {
        List<Header> headers = HeaderLists.merge(headers(record.getHeaderListList()), record.getHeadersMap());
        headers.addAll(headers(record.getRawHeadersList()));
        return record(
                record.hasKey() ? record.getKey() : null,
                record.getPayload(),
                headers,
                record.hasCreateTime() ? OptionalLong.of(record.getCreateTime()) : OptionalLong.empty(),
                record.getNullPayload());
    }

    private static Record record(
            ByteString key, ByteString payload, List<Header> headers, OptionalLong createTime, boolean isTombstone) {
        if (isTombstone && !payload.isEmpty()) {
            throw Bounds.invalid("null_payload", "and payload are mutually exclusive; set only one");
        }
        if (createTime.orElse(0) < 0) {
            throw Bounds.invalid("create_time", "must not be negative; leave it unset if there is none");
        }
        return new Record(
                Optional.ofNullable(key).map(ByteString::asReadOnlyByteBuffer),
                payload.asReadOnlyByteBuffer(),
                headers,
                createTime,
                isTombstone);
    }

    private static List<Header> headers(List<RawHeader> given) {
        return given.isEmpty()
                ? List.of()
                : given.stream()
                        .map(header -> Header.of(
                                header.getName(),
                                header.hasValue() ? header.getValue().asReadOnlyByteBuffer() : null))
                        .toList();
    }

    static RawHeader toProto(Header header) {
        RawHeader.Builder raw = RawHeader.newBuilder().setName(header.name());
        return (header.isNull() ? raw : raw.setValue(UnsafeByteOperations.unsafeWrap(header.bytes()))).build();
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
                .setDuplicate(published.isDuplicate())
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
     * numbers. A record that needs {@code header_list} is decoded instead.
     */
    private static Message.Builder content(ByteBuffer record) {
        if (RecordCodec.hasManyHeaders(record)) {
            return decodedContent(record);
        }
        CodedInputStream in = CodedInputStream.newInstance(record);
        try {
            Message.Builder content = Message.newBuilder().mergeFrom(in);
            in.checkLastTagWas(0);
            boolean isComplete = content.getHeadersCount()
                            == new RecordReader().read(record).headerCount()
                    && content.getCreateTime() >= 0
                    && (!content.getNullPayload() || content.getPayload().isEmpty());
            return isComplete ? content.clearToken().clearHeaderList() : decodedContent(record);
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
                .setPayload(ByteString.copyFrom(record.payload().duplicate()))
                .setNullPayload(record.isTombstone());
        record.createTimeMillis().ifPresent(content::setCreateTime);
        record.key().ifPresent(key -> content.setKey(ByteString.copyFrom(key.duplicate())));
        if (record.headers() instanceof EncodedHeaders encoded) {
            return content.setUnknownFields(asFields(encoded, record.needsHeaderList()));
        }
        if (record.needsHeaderList()) {
            record.headers().forEach(header -> content.addHeaderList(toProto(header)));
        }
        return record.headers().isEmpty() ? content : content.putAllHeaders(HeaderLists.textOf(record.headers()));
    }

    static io.mq.proto.Record toRecord(Record record) {
        Message.Builder content = content(record);
        var converted = io.mq.proto.Record.newBuilder()
                .setPayload(content.getPayload())
                .putAllHeaders(content.getHeadersMap())
                .addAllHeaderList(content.getHeaderListList())
                .setNullPayload(record.isTombstone())
                .setUnknownFields(content.getUnknownFields());
        record.createTimeMillis().ifPresent(converted::setCreateTime);
        if (content.hasKey()) {
            converted.setKey(content.getKey());
        }
        return converted.build();
    }

    /**
     * Wraps the encoded headers as protobuf unknown fields, to save memory. The client receives the same bytes as from
     * {@code headers} and {@code header_list}, but building those would take several times as much heap.
     */
    private static UnknownFieldSet asFields(EncodedHeaders headers, boolean needsList) {
        UnknownFieldSet.Field.Builder map = UnknownFieldSet.Field.newBuilder();
        UnknownFieldSet.Field.Builder list = UnknownFieldSet.Field.newBuilder();
        for (int number = 0; number < headers.size(); number++) {
            if (headers.isText(number)) {
                map.addLengthDelimited(UnsafeByteOperations.unsafeWrap(headers.entry(number)));
            }
            if (needsList) {
                list.addLengthDelimited(toProto(headers.get(number)).toByteString());
            }
        }
        return UnknownFieldSet.newBuilder()
                .addField(Message.HEADERS_FIELD_NUMBER, map.build())
                .addField(Message.HEADER_LIST_FIELD_NUMBER, list.build())
                .build();
    }
}
