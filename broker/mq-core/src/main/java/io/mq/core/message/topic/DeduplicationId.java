package io.mq.core.message.topic;

import io.mq.core.message.Bounds;
import io.mq.core.message.Packer;
import io.mq.core.message.Sha256;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/**
 * A publisher's id for a message, as 128 bits of its SHA-256 hash. The text itself is not stored.
 *
 * @param isForRetries whether the publisher repeats the id only in the same partition; not stored either
 */
public record DeduplicationId(long high, long low, boolean isForRetries) {
    private static final int CHARS_MAX = 256;
    private static final String RETRY_PREFIX = "mq-retry:";

    public DeduplicationId(long high, long low) {
        this(high, low, false);
    }

    /**
     * Returns empty for the empty string.
     *
     * @param field the name of the request's field, for the error message
     */
    public static Optional<DeduplicationId> parse(String field, String text) {
        int length = text.codePointCount(0, text.length());
        if (length > CHARS_MAX) {
            throw Bounds.invalid(field, "must have at most %d characters, found %d".formatted(CHARS_MAX, length));
        }
        if (text.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer hash = ByteBuffer.wrap(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
        return Optional.of(new DeduplicationId(hash.getLong(), hash.getLong(), text.startsWith(RETRY_PREFIX)));
    }

    /** Returns the partition for a message without a key, so that simultaneous repeats meet in one shard. */
    public int partition(int partitions) {
        return Math.floorMod(high, partitions);
    }

    /**
     * Returns the id for one part of a request.
     *
     * @param partitions the partition count by which the request was divided
     * @param dueAt the due time of the part's messages, if they have their own
     */
    public DeduplicationId ofPart(int partition, int partitions, Optional<Instant> dueAt) {
        String due = dueAt.map(time -> "/" + time).orElse("");
        return parse("part", high + "/" + low + "/" + partition + "/" + partitions + due)
                .orElseThrow();
    }

    /** Returns the id for a publisher that has already looked for it in the other shards. */
    public DeduplicationId forRetries() {
        return new DeduplicationId(high, low, true);
    }

    /** Returns the id as the shards remember it. */
    public DeduplicationId stored() {
        return new DeduplicationId(high, low);
    }

    public Windowed in(Topic topic) {
        return new Windowed(
                stored(),
                TopicSetting.DEDUPLICATION_WINDOW.valueIn(topic.config()).toMillis());
    }

    /** An id with the time for which it is to be remembered. */
    public record Windowed(DeduplicationId id, long windowMillis) {
        public void pack(Packer out) {
            out.add(id.high).add(id.low).add(windowMillis);
        }

        public static Windowed unpack(Unpacker in) {
            return new Windowed(new DeduplicationId(in.nextLong(), in.nextLong()), in.nextLong());
        }
    }
}
