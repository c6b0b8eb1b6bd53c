package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import io.mq.proto.TopicConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * Whether and how a topic is compacted. A setting that is empty has its default. The offsets of a compacted topic have
 * gaps, so its message count and the lag of its groups are upper bounds.
 *
 * @param policy defaults to {@link CleanupPolicy#DELETE}
 * @param tombstoneRetention how long a tombstone stays after the older messages of its key are gone; defaults to a day
 * @param compactionLagMin how long a message is safe from compaction; defaults to zero
 * @param compactionLagMax the age at which the active segment is closed, so that it can be compacted; defaults to a day
 */
public record CleanupSettings(
        Optional<CleanupPolicy> policy,
        Optional<Duration> tombstoneRetention,
        Optional<Duration> compactionLagMin,
        Optional<Duration> compactionLagMax) {

    /** Settings in which nothing is set. */
    public static final CleanupSettings NONE =
            new CleanupSettings(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Returns settings in which only the policy is set. */
    public static CleanupSettings of(CleanupPolicy policy) {
        return new CleanupSettings(Optional.of(policy), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns a copy with this value for {@code tombstoneRetention}. */
    public CleanupSettings withTombstoneRetention(Duration time) {
        return new CleanupSettings(policy, Optional.of(time), compactionLagMin, compactionLagMax);
    }

    /** Returns a copy with this value for {@code compactionLagMin}. */
    public CleanupSettings withCompactionLagMin(Duration time) {
        return new CleanupSettings(policy, tombstoneRetention, Optional.of(time), compactionLagMax);
    }

    /** Returns a copy with this value for {@code compactionLagMax}. */
    public CleanupSettings withCompactionLagMax(Duration time) {
        return new CleanupSettings(policy, tombstoneRetention, compactionLagMin, Optional.of(time));
    }

    static CleanupSettings from(TopicConfig config) {
        return new CleanupSettings(
                switch (config.getCleanupPolicy()) {
                    case CLEANUP_POLICY_DELETE -> Optional.of(CleanupPolicy.DELETE);
                    case CLEANUP_POLICY_COMPACT -> Optional.of(CleanupPolicy.COMPACT);
                    case CLEANUP_POLICY_COMPACT_DELETE -> Optional.of(CleanupPolicy.COMPACT_DELETE);
                    case CLEANUP_POLICY_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
                },
                Fields.optional(config.hasTombstoneRetention(), Times.of(config.getTombstoneRetention())),
                Fields.optional(config.hasCompactionLagMin(), Times.of(config.getCompactionLagMin())),
                Fields.optional(config.hasCompactionLagMax(), Times.of(config.getCompactionLagMax())));
    }

    void addTo(TopicConfig.Builder config) {
        policy.map(value -> io.mq.proto.CleanupPolicy.valueOf("CLEANUP_POLICY_" + value.name()))
                .ifPresent(config::setCleanupPolicy);
        tombstoneRetention.map(Times::toProto).ifPresent(config::setTombstoneRetention);
        compactionLagMin.map(Times::toProto).ifPresent(config::setCompactionLagMin);
        compactionLagMax.map(Times::toProto).ifPresent(config::setCompactionLagMax);
    }
}
