package io.mq.client;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/** Payload, key and headers of a message in a queue group. Immutable. */
public sealed class MessageContent permits LeasedMessage {

    private final ByteString payload;
    private final Optional<ByteString> key;
    private final Map<String, String> headers;

    MessageContent(io.mq.proto.Message proto) {
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersMap();
    }

    MessageContent(io.mq.proto.Record proto) {
        this.payload = proto.getPayload();
        this.key = Fields.optional(proto.hasKey(), proto.getKey());
        this.headers = proto.getHeadersMap();
    }

    /** Read-only. */
    public ByteBuffer payload() {
        return payload.asReadOnlyByteBuffer();
    }

    /** A copy. */
    public byte[] payloadBytes() {
        return payload.toByteArray();
    }

    /** The payload as text, from UTF-8. */
    public String payloadText() {
        return payload.toStringUtf8();
    }

    /** Empty is another key than none. Read-only. */
    public Optional<ByteBuffer> key() {
        return key.map(ByteString::asReadOnlyByteBuffer);
    }

    public Map<String, String> headers() {
        return headers;
    }

    /** The value of the header of this name. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }
}
