package io.mq.client;

import com.google.protobuf.ByteString;
import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordCodec;
import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.RecordProtos;
import io.mq.proto.RawHeader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The payload, key and headers of a message in a queue group. Immutable. */
public sealed class MessageContent permits LeasedMessage {

    private final String messageId;
    private final ByteString payload;
    private final Optional<ByteString> key;
    private final Map<String, String> headers;
    private final List<RawHeader> rawHeaders;
    private final long createTimeMillis;
    private final boolean isTombstone;

    MessageContent(io.mq.proto.Message proto) {
        this.messageId = proto.getMessageId();
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersCount() == 0 ? Collections.emptyMap() : proto.getHeadersMap();
        this.rawHeaders = proto.getHeaderListList();
        this.createTimeMillis = proto.hasCreateTime() ? proto.getCreateTime() : RecordCodec.NO_CREATE_TIME;
        this.isTombstone = proto.getNullPayload();
    }

    MessageContent(io.mq.proto.Record proto) {
        this.messageId = "";
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersMap();
        this.rawHeaders = proto.getHeaderListList();
        this.createTimeMillis = proto.hasCreateTime() ? proto.getCreateTime() : RecordCodec.NO_CREATE_TIME;
        this.isTombstone = proto.getNullPayload();
    }

    /** Returns the id that the broker gave the message. It is empty for the original of an edited message. */
    public String messageId() {
        return messageId;
    }

    /** Returns a read-only view of the payload. */
    public ByteBuffer payload() {
        return payload.asReadOnlyByteBuffer();
    }

    /** Returns a copy of the payload. */
    public byte[] payloadBytes() {
        return payload.toByteArray();
    }

    /** Returns the payload decoded as UTF-8. */
    public String payloadText() {
        return payload.toStringUtf8();
    }

    /** Returns a read-only view of the key, if the message has one. A zero-length key differs from no key. */
    public Optional<ByteBuffer> key() {
        return key.map(ByteString::asReadOnlyByteBuffer);
    }

    /** Returns when this message was due, if a repeating schedule published it. Redeliveries have the same time. */
    public Optional<Instant> dueAt() {
        return ScheduleInfo.dueAt(this::header);
    }

    /** Returns the time that the producer gave the message, if it gave one. */
    public Optional<Instant> createTime() {
        return createTimeMillis < 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(createTimeMillis));
    }

    /** Returns whether the payload is null. The payload methods then return an empty value. */
    public boolean isTombstone() {
        return isTombstone;
    }

    /** Returns a message with the same content, for publishing it elsewhere. */
    public Message toMessage() {
        OptionalLong created = createTimeMillis < 0 ? OptionalLong.empty() : OptionalLong.of(createTimeMillis);
        return Message.of(new Record(key(), payload(), headerList(), created, isTombstone));
    }

    /** Returns whether {@link #headerList} has more than {@link #headers}: a binary, null or repeated header. */
    public boolean hasHeadersBeyondMap() {
        return !rawHeaders.isEmpty();
    }

    /** Returns all headers, in the order in which the producer added them. */
    public List<Header> headerList() {
        return Collections.unmodifiableList(HeaderLists.merge(RecordProtos.headers(rawHeaders), headers));
    }

    /** Returns the last text value of each header name, as an unmodifiable map. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns the last text value of the header with this name, if there is one. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }
}
