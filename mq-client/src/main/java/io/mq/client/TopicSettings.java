package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import io.mq.proto.TopicConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The settings of one topic. A setting that is empty follows the broker's configuration, including later changes to it.
 *
 * @param retention the minimum time for which a message is kept; zero to keep messages forever
 * @param retentionBytes the number of stored bytes that each partition keeps before its oldest messages are deleted; 0
 *     for no limit
 * @param messageBytesMax the maximum size of a message, counting its key, payload and headers
 * @param validateCompressed whether the server decompresses and validates compressed batches before storing them
 * @param ttl how long a message remains deliverable after it is appended; zero for no expiry
 * @param keepUnsettled whether retention keeps messages that a queue group has not settled
 */
public record TopicSettings(
        Optional<Duration> retention,
        OptionalLong retentionBytes,
        OptionalInt messageBytesMax,
        Optional<Boolean> validateCompressed,
        Optional<Duration> ttl,
        Optional<Boolean> keepUnsettled) {

    /** Settings in which nothing is set. */
    public static final TopicSettings NONE =
            new TopicSettings(Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());

    /** Creates settings in which {@code ttl} and {@code keepUnsettled} are empty. */
    public TopicSettings(
            Optional<Duration> retention,
            OptionalLong retentionBytes,
            OptionalInt messageBytesMax,
            Optional<Boolean> validateCompressed) {
        this(retention, retentionBytes, messageBytesMax, validateCompressed, Optional.empty(), Optional.empty());
    }

    /** Returns a copy with this time to live for the topic's messages. Zero means that messages do not expire. */
    public TopicSettings withTtl(Duration time) {
        return new TopicSettings(
                retention, retentionBytes, messageBytesMax, validateCompressed, Optional.of(time), keepUnsettled);
    }

    /**
     * Returns a copy with this value for {@code keepUnsettled}. If true, retention keeps the messages that a queue
     * group has not settled.
     */
    public TopicSettings withKeepUnsettled(boolean keep) {
        return new TopicSettings(
                retention, retentionBytes, messageBytesMax, validateCompressed, ttl, Optional.of(keep));
    }

    static TopicSettings of(TopicConfig config) {
        return new TopicSettings(
                config.hasRetention() ? Optional.of(Times.of(config.getRetention())) : Optional.empty(),
                config.hasRetentionBytes() ? OptionalLong.of(config.getRetentionBytes()) : OptionalLong.empty(),
                config.hasMessageBytesMax() ? OptionalInt.of(config.getMessageBytesMax()) : OptionalInt.empty(),
                config.hasValidateCompressed() ? Optional.of(config.getValidateCompressed()) : Optional.empty(),
                Fields.optional(config.hasTtl(), Times.of(config.getTtl())),
                Fields.optional(config.hasKeepUnsettled(), config.getKeepUnsettled()));
    }

    TopicConfig toProto() {
        TopicConfig.Builder config = TopicConfig.newBuilder();
        retention.ifPresent(duration -> config.setRetention(Times.toProto(duration)));
        retentionBytes.ifPresent(config::setRetentionBytes);
        messageBytesMax.ifPresent(config::setMessageBytesMax);
        validateCompressed.ifPresent(config::setValidateCompressed);
        ttl.map(Times::toProto).ifPresent(config::setTtl);
        keepUnsettled.ifPresent(config::setKeepUnsettled);
        return config.build();
    }
}
