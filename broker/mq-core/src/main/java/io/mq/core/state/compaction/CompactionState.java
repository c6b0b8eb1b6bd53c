package io.mq.core.state.compaction;

import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;

/**
 * What the replicas of a partition may remove. Invariant: horizon <= nextHorizon <= limit <= the log's end.
 *
 * @param limit a record before this offset replaces the earlier records with its key
 * @param horizon tombstones before this offset may be removed
 * @param nextHorizon the horizon after the current wait; equal to {@code horizon} if there is no wait
 * @param waitStartMillis when all replicas were known to be clean up to {@code nextHorizon}
 */
public record CompactionState(long limit, long horizon, long nextHorizon, long waitStartMillis) {

    public static final CompactionState NONE = new CompactionState(0, 0, 0, 0);

    /** Returns a copy with the given limit, and with no horizon beyond it. */
    CompactionState withLimit(long newLimit) {
        return new CompactionState(
                newLimit, Math.min(horizon, newLimit), Math.min(nextHorizon, newLimit), waitStartMillis);
    }

    /** Returns the state after all replicas have reported a clean point of at least {@code cleanPoint}. */
    public CompactionState afterReport(long cleanPoint, long nowMillis, TopicConfig config) {
        long clean = Math.max(horizon, Math.min(cleanPoint, limit));
        // A replica may have received old records again, by a repair or a Raft snapshot.
        long awaited = Math.min(nextHorizon, clean);
        if (awaited > horizon
                && nowMillis - waitStartMillis
                        < TopicSetting.TOMBSTONE_RETENTION.valueIn(config).toMillis()) {
            // A start in the future comes from a wrong clock, and could keep the tombstones for years.
            return new CompactionState(limit, horizon, awaited, Math.min(waitStartMillis, nowMillis));
        }
        return new CompactionState(limit, awaited, clean, clean > awaited ? nowMillis : 0);
    }
}
