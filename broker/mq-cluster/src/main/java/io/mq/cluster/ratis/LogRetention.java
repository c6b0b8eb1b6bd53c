package io.mq.cluster.ratis;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides how far a leader may purge its Raft log after a checkpoint. The leader keeps the entries that followers still
 * need to catch up. Otherwise, under heavy publishing, a lagging follower would have to fetch one snapshot after
 * another. {@link AbsentReplicas} decides for a follower that makes no progress.
 *
 * <p>Thread-safe.
 */
final class LogRetention {

    /**
     * While the log exceeds this size, no entries are kept for lagging followers, which must fetch a snapshot instead.
     */
    static final long BYTES_MAX = 1L << 30;

    /** Each follower's match index at the previous checkpoint. Guarded by {@code this}. */
    private final Map<String, Long> previousMatchIndexes = new HashMap<>();

    /**
     * Returns the last index that may be purged. Call this at each checkpoint.
     *
     * @param checkpoint the last index that the checkpoint covers
     * @param matchIndexes the match index of each follower; empty if this node is not the leader
     * @param logBytes the size of the log on disk
     */
    synchronized long release(long checkpoint, Map<String, Long> matchIndexes, long logBytes) {
        long through = checkpoint;
        for (Map.Entry<String, Long> follower : matchIndexes.entrySet()) {
            Long last = previousMatchIndexes.get(follower.getKey());
            boolean isCatchingUp = last == null || follower.getValue() > last;
            if (isCatchingUp && logBytes <= BYTES_MAX) {
                through = Math.min(through, follower.getValue());
            }
        }
        previousMatchIndexes.clear();
        previousMatchIndexes.putAll(matchIndexes);
        return through;
    }
}
