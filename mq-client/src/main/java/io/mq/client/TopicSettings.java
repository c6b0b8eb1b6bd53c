package io.mq.client;

import io.mq.proto.TopicConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What a topic sets for itself. What is empty follows the broker's configuration, also when that changes.
 *
 * @param retention how long a message is kept at least; zero for ever
 * @param retentionBytes how many stored bytes each partition keeps at least; 0 for no limit
 * @param messageBytesMax the largest message that is taken: key, payload and headers together
 * @param validateCompressed whether a compressed batch is restored and looked into before it is stored
 * @param ttl for how long after it has joined the topic a message is delivered; zero for as long as it is kept
 * @param keepUnsettled whether retention waits for what a queue group has not settled
 */
public record TopicSettings(
        Optional<Duration> retention,
        OptionalLong retentionBytes,
        OptionalInt messageBytesMax,
        Optional<Boolean> validateCompressed,
        Optional<Duration> ttl,
        Optional<Boolean> keepUnsettled) {

    /** Sets nothing. */
    public static final TopicSettings NONE =
            new TopicSettings(Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());

    /** Sets neither {@code ttl} nor {@code keepUnsettled}. */
    public TopicSettings(
            Optional<Duration> retention,
            OptionalLong retentionBytes,
            OptionalInt messageBytesMax,
            Optional<Boolean> validateCompressed) {
        this(retention, retentionBytes, messageBytesMax, validateCompressed, Optional.empty(), Optional.empty());
    }

    public TopicSettings withTtl(Duration time) {
        return new TopicSettings(
                retention, retentionBytes, messageBytesMax, validateCompressed, Optional.of(time), keepUnsettled);
    }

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
