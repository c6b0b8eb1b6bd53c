package io.mq.core.message;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * The topic settings for message expiry and for keeping unsettled messages.
 *
 * @param ttl how long a message can be delivered, in whole milliseconds; zero means as long as it is stored
 * @param keepUnsettled whether retention keeps messages that a queue group has not settled
 */
public record Lifetime(Optional<Duration> ttl, Optional<Boolean> keepUnsettled) {
    public static final Lifetime UNSET = new Lifetime(Optional.empty(), Optional.empty());

    /** The serialized size: 8 bytes for the TTL in milliseconds, then 1 byte for the flag. An unset value is -1. */
    public static final int BYTES = 9;

    public Lifetime {
        ttl = ttl.map(span -> span.isZero() ? span : Expiry.requireTtl("config.ttl", span));
    }

    public boolean isSet() {
        return !equals(UNSET);
    }

    Lifetime with(Lifetime change) {
        return new Lifetime(change.ttl.or(() -> ttl), change.keepUnsettled.or(() -> keepUnsettled));
    }

    public byte[] toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(ttl.map(Duration::toMillis).orElse(-1L))
                .put(keepUnsettled.map(keeps -> keeps ? 1 : 0).orElse(-1).byteValue())
                .array();
    }

    public static Lifetime fromBytes(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        return new Lifetime(
                Optional.of(source.getLong()).filter(millis -> millis >= 0).map(Duration::ofMillis),
                Optional.of(source.get()).filter(flag -> flag >= 0).map(flag -> flag == 1));
    }
}
