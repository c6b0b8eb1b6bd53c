package io.mq.core.state.kafka;

import io.mq.core.state.group.GroupOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A committed offset as Kafka clients see it. They may commit an offset beyond the partition's end, which would make
 * mq's consumers and retention skip messages that arrive later. The group therefore stores the end offset, and the
 * client's offset as a prefix of the metadata.
 */
public record KafkaOffset(long offset, String metadata) {

    private static final String PREFIX = "kafka-offset=";
    private static final Pattern PREFIXED = Pattern.compile(PREFIX + "(\\d{1,19});");

    public static KafkaOffset of(GroupOffset stored) {
        Matcher prefix = PREFIXED.matcher(stored.metadata());
        long offset = prefix.lookingAt() ? Long.parseUnsignedLong(prefix.group(1)) : -1;
        return offset < 0
                ? new KafkaOffset(stored.offset(), stored.metadata())
                : new KafkaOffset(offset, stored.metadata().substring(prefix.end()));
    }

    /** Returns the metadata to store in a partition with the given end offset. */
    String storedMetadata(long end) {
        return offset > end || metadata.startsWith(PREFIX) ? PREFIX + offset + ";" + metadata : metadata;
    }
}
