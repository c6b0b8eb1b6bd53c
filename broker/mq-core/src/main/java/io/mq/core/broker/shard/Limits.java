package io.mq.core.broker.shard;

import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Topic;
import java.util.Map;

/**
 * The limits on what clients may send and store. Each component corresponds to the {@code mq.limits} setting of the
 * same name.
 */
public record Limits(
        int messageBytesMax,
        int headerBytesMax,
        int headersMax,
        int keyBytesMax,
        int nameCharsMax,
        int metadataCharsMax,
        int topicsMax,
        int topicPartitionsMax,
        int partitionsMax,
        int groupsMax,
        int producersMax,
        int producerPartitionsMax) {

    /** The size that a batch may always have, even if the configured maximum message size is smaller. */
    private static final int BATCH_BYTES = 1 << 20;

    /** A generous allowance for the command header and batch header around a message. */
    public static final int OVERHEAD_BYTES = 64 << 10;

    public static Limits from(Configuration configuration) {
        return new Limits(
                Math.toIntExact(configuration.get(LimitSettings.MESSAGE_BYTES_MAX)),
                Math.toIntExact(configuration.get(LimitSettings.HEADER_BYTES_MAX)),
                configuration.get(LimitSettings.HEADERS_MAX),
                Math.toIntExact(configuration.get(LimitSettings.KEY_BYTES_MAX)),
                configuration.get(LimitSettings.NAME_CHARS_MAX),
                configuration.get(LimitSettings.METADATA_CHARS_MAX),
                configuration.get(LimitSettings.TOPICS_MAX),
                configuration.get(LimitSettings.TOPIC_PARTITIONS_MAX),
                configuration.get(LimitSettings.PARTITIONS_MAX),
                configuration.get(LimitSettings.GROUPS_MAX),
                configuration.get(LimitSettings.PRODUCERS_MAX),
                configuration.get(LimitSettings.PRODUCER_PARTITIONS_MAX));
    }

    /** Returns the maximum batch size in bytes. A message of the maximum size always fits into a batch. */
    public int batchBytesMax() {
        return Math.max(BATCH_BYTES, messageBytesMax) + OVERHEAD_BYTES;
    }

    /** Returns the maximum message size for a topic, in bytes. */
    public int messageBytesMax(Topic topic) {
        return Math.min(topic.config().messageBytesMax().orElse(messageBytesMax), messageBytesMax);
    }

    /** Returns the error for a value in one request. A limit that clients can fill is a {@code Capacity} instead. */
    public static BrokerException tooLarge(String what, long max, String key, String remedy) {
        return BrokerException.of(
                Reason.LIMIT_REACHED,
                "%s would exceed the limit of %d; %s or raise %s".formatted(what, max, remedy, key),
                Map.of("limit", key, "max", Long.toString(max)));
    }
}
