package io.mq.core.simulation.model;

import java.util.Optional;

/** The settings of a topic that let mq delete, evict or skip messages. */
public record TopicRules(
        long retentionMillis,
        long retentionBytes,
        long ttlMillis,
        long localRetentionMillis,
        boolean keepUnsettled,
        boolean deleteSettled,
        Optional<Compaction> compaction) {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** @param hasRetention whether the retention settings apply too */
    public record Compaction(boolean hasRetention, long tombstoneMillis, long lagMillisMin, long lagMillisMax) {}

    public static TopicRules retaining(long millis, long bytes) {
        return new TopicRules(millis, bytes, UNLIMITED, UNLIMITED, false, false, Optional.empty());
    }

    /** Returns rules with the same retention, and without the settings that exclude compaction. */
    public TopicRules compacting(Optional<Compaction> how) {
        return new TopicRules(retentionMillis, retentionBytes, UNLIMITED, UNLIMITED, false, false, how);
    }

    boolean hasRetention() {
        return compaction.map(Compaction::hasRetention).orElse(true);
    }

    public boolean isTiered() {
        return localRetentionMillis != UNLIMITED;
    }
}
