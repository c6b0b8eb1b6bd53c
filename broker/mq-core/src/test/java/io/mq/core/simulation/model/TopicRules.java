package io.mq.core.simulation.model;

/** The settings of a topic that let mq delete, evict or skip messages. */
public record TopicRules(
        long retentionMillis,
        long retentionBytes,
        long ttlMillis,
        long localRetentionMillis,
        boolean keepUnsettled,
        boolean deleteSettled) {
    public static final long UNLIMITED = Long.MAX_VALUE;

    public static TopicRules retaining(long millis, long bytes) {
        return new TopicRules(millis, bytes, UNLIMITED, UNLIMITED, false, false);
    }

    public boolean isTiered() {
        return localRetentionMillis != UNLIMITED;
    }
}
