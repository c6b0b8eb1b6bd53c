package io.mq.client;

import com.google.protobuf.ByteString;
import io.mq.client.internal.support.Fields;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** The payload, key and headers of a message in a queue group. Immutable. */
public sealed class MessageContent permits LeasedMessage {

    private final String messageId;
    private final ByteString payload;
    private final Optional<ByteString> key;
    private final Map<String, String> headers;

    MessageContent(io.mq.proto.Message proto) {
        this.messageId = proto.getMessageId();
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersCount() == 0 ? Collections.emptyMap() : proto.getHeadersMap();
    }

    MessageContent(io.mq.proto.Record proto) {
        this.messageId = "";
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersMap();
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

    /** Returns the headers as an unmodifiable map. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns the value of the header with this name, if there is one. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }
}
