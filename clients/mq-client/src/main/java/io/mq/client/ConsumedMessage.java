package io.mq.client;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message received by a {@link Consumer}. Its content is decoded on first access. A reference to the message keeps
 * its whole batch in memory, so copy the content if you need it for long.
 *
 * <p>Thread-safe.
 */
public final class ConsumedMessage {

    private final ConsumedBatch batch;
    private final long offset;
    private final ByteBuffer encoded;

    /** The decoded record, set lazily. Concurrent threads may both decode it, which is harmless. */
    private volatile Record record;

    ConsumedMessage(ConsumedBatch batch, long offset, ByteBuffer encoded) {
        this.batch = batch;
        this.offset = offset;
        this.encoded = encoded;
    }

    public String topic() {
        return batch.partition().topic();
    }

    public int partition() {
        return batch.partition().partition();
    }

    public TopicPartition topicPartition() {
        return batch.partition();
    }

    /** Returns the message's offset in its partition. To commit the message, commit this offset plus one. */
    public long offset() {
        return offset;
    }

    /** Returns the time at which the broker received the message. */
    public Instant timestamp() {
        return batch.timestamp();
    }

    /** Returns when this message was due, if a repeating schedule published it. Redeliveries have the same time. */
    public Optional<Instant> dueAt() {
        return ScheduleInfo.dueAt(this::header);
    }

    /** Returns the time that the producer gave the message, if it gave one. */
    public Optional<Instant> createTime() {
        OptionalLong millis = record().createTimeMillis();
        return millis.isPresent() ? Optional.of(Instant.ofEpochMilli(millis.getAsLong())) : Optional.empty();
    }

    /** Returns whether the payload is null. The payload methods then return an empty value. */
    public boolean isTombstone() {
        return record().isTombstone();
    }

    /** Returns a message with the same content, for publishing it elsewhere. */
    public Message toMessage() {
        return Message.of(record());
    }

    /** Returns a read-only view of the payload, without copying it. */
    public ByteBuffer payload() {
        return rawPayload().asReadOnlyBuffer();
    }

    /** Returns a copy of the payload. */
    public byte[] payloadBytes() {
        return copy(rawPayload());
    }

    /** Returns the payload decoded as UTF-8. */
    public String payloadText() {
        return StandardCharsets.UTF_8.decode(rawPayload()).toString();
    }

    /** Returns a read-only view of the key, if the message has one. A zero-length key differs from no key. */
    public Optional<ByteBuffer> key() {
        return record().key().map(ByteBuffer::asReadOnlyBuffer);
    }

    /** Returns the headers, in the order in which the producer added them. */
    public List<Header> headers() {
        return record().headers();
    }

    /** Returns the value of the first text header with this name, if there is one. */
    public Optional<String> header(String name) {
        return headers().stream()
                .filter(header -> header.isText() && header.name().equals(name))
                .map(Header::value)
                .findFirst();
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    /** Returns the payload, and avoids decoding the key and the headers if possible. */
    private ByteBuffer rawPayload() {
        Record decoded = record;
        return decoded == null
                ? RecordCodec.payload(encoded)
                : decoded.payload().duplicate();
    }

    private Record record() {
        Record decoded = record;
        if (decoded == null) {
            decoded = RecordCodec.decode(encoded);
            record = decoded;
        }
        return decoded;
    }

    @Override
    public String toString() {
        return topicPartition() + "@" + offset;
    }
}
