package io.mq.core.state.kafka;

import io.mq.core.state.group.GroupOffset;
import java.math.BigInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A committed offset as Kafka clients see it. They may commit one that is negative or beyond the partition's end, which
 * would make mq's consumers and retention skip messages. The group then stores the start or the end offset, and the
 * client's offset as a prefix of the metadata.
 */
public record KafkaOffset(long offset, String metadata) {

    private static final String PREFIX = "kafka-offset=";
    private static final Pattern PREFIXED = Pattern.compile(PREFIX + "(-?\\d{1,19});");

    public static KafkaOffset of(GroupOffset stored) {
        if (!stored.metadata().startsWith(PREFIX)) {
            return new KafkaOffset(stored.offset(), stored.metadata());
        }
        Matcher prefix = PREFIXED.matcher(stored.metadata());
        // Another client may have written any digits, which must not make parsing fail.
        return prefix.lookingAt()
                ? new KafkaOffset(
                        new BigInteger(prefix.group(1)).longValue(),
                        stored.metadata().substring(prefix.end()))
                : new KafkaOffset(stored.offset(), stored.metadata());
    }

    /** Returns the metadata to store for a commit in mq's own APIs, whose text must not be taken for a prefix. */
    public static String escape(long offset, String metadata) {
        return new KafkaOffset(offset, metadata).metadataFor(offset);
    }

    /** Reverses {@link #escape}. */
    public static String unescape(GroupOffset stored) {
        KafkaOffset parsed = of(stored);
        return parsed.offset == stored.offset() && parsed.metadata.startsWith(PREFIX)
                ? parsed.metadata
                : stored.metadata();
    }

    /** Changes the client's part of the stored metadata. */
    public static GroupOffset mapMetadata(GroupOffset stored, UnaryOperator<String> change) {
        KafkaOffset before = of(stored);
        KafkaOffset after = new KafkaOffset(before.offset, change.apply(before.metadata));
        return after.equals(before)
                ? stored
                : new GroupOffset(
                        stored.group(),
                        stored.partition(),
                        stored.offset(),
                        after.metadataFor(stored.offset()),
                        stored.committedAt());
    }

    /** Returns the metadata to store with the given offset. */
    String metadataFor(long stored) {
        return offset != stored || metadata.startsWith(PREFIX) ? PREFIX + offset + ";" + metadata : metadata;
    }
}
