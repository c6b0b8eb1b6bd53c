package io.mq.core.message;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * The topic settings for message expiry, for keeping unsettled messages and for tiered storage.
 *
 * @param ttl how long a message can be delivered, in whole milliseconds; zero means as long as it is stored
 * @param keepUnsettled whether retention keeps messages that a queue group has not settled
 * @param localRetention how long the nodes keep a segment that is also in the object store, in whole milliseconds;
 *     empty if segments are not uploaded. In a change, {@link TopicConfig#FOREVER} removes the setting.
 * @param deleteSettled whether messages are deleted once all groups have settled or committed them
 */
public record Lifetime(
        Optional<Duration> ttl,
        Optional<Boolean> keepUnsettled,
        Optional<Duration> localRetention,
        Optional<Boolean> deleteSettled) {
    public static final Lifetime UNSET = new Lifetime(Optional.empty(), Optional.empty());

    /** The serialized size: 8 bytes for the TTL in milliseconds, then 1 byte for the flag. An unset value is -1. */
    public static final int BYTES = 9;

    /** The serialized size with a local retention, which is stored in milliseconds after the flag. */
    public static final int TIERED_BYTES = BYTES + 8;

    /** The serialized size with {@code deleteSettled}, which is 1 byte after the local retention. */
    public static final int DELETE_SETTLED_BYTES = TIERED_BYTES + 1;

    public Lifetime {
        ttl = ttl.map(span -> span.isZero() ? span : Expiry.requireTtl("config.ttl", span));
        localRetention = localRetention.map(Lifetime::requireLocalRetention);
    }

    public Lifetime(Optional<Duration> ttl, Optional<Boolean> keepUnsettled) {
        this(ttl, keepUnsettled, Optional.empty(), Optional.empty());
    }

    private static Duration requireLocalRetention(Duration span) {
        if (span.isNegative() || span.compareTo(TopicConfig.FOREVER) > 0) {
            throw Bounds.invalid("config.local_retention", "must be from 0 to 2^63-1 ms");
        }
        return Duration.ofMillis(span.toMillis());
    }

    public boolean isSet() {
        return !equals(UNSET);
    }

    Lifetime with(Lifetime change) {
        return new Lifetime(
                change.ttl.or(() -> ttl),
                change.keepUnsettled.or(() -> keepUnsettled),
                change.localRetention.or(() -> localRetention).filter(span -> !span.equals(TopicConfig.FOREVER)),
                change.deleteSettled.or(() -> deleteSettled));
    }

    public int sizeInBytes() {
        if (deleteSettled.isPresent()) {
            return DELETE_SETTLED_BYTES;
        }
        return localRetention.isPresent() ? TIERED_BYTES : BYTES;
    }

    public byte[] toBytes() {
        ByteBuffer target = ByteBuffer.allocate(sizeInBytes())
                .putLong(ttl.map(Duration::toMillis).orElse(-1L))
                .put(keepUnsettled.map(keeps -> keeps ? 1 : 0).orElse(-1).byteValue());
        if (target.hasRemaining()) {
            target.putLong(localRetention.map(Duration::toMillis).orElse(-1L));
        }
        deleteSettled.ifPresent(deletes -> target.put((byte) (deletes ? 1 : 0)));
        return target.array();
    }

    public static Lifetime fromBytes(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        return new Lifetime(
                Optional.of(source.getLong()).filter(millis -> millis >= 0).map(Duration::ofMillis),
                Optional.of(source.get()).filter(flag -> flag >= 0).map(flag -> flag == 1),
                Optional.of(source.hasRemaining() ? source.getLong() : -1)
                        .filter(millis -> millis >= 0)
                        .map(Duration::ofMillis),
                source.hasRemaining() ? Optional.of(source.get() == 1) : Optional.empty());
    }
}
