package io.mq.cluster.ratis;

import io.mq.core.journal.CatchUpLimits;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Decides which checkpointed entries a Raft log keeps for replicas that lack them, such as restarting ones. Followers
 * keep them too, because any voter may lead when the replica returns. A log that exceeds its limits keeps nothing,
 * since a part of the missed entries is of no use.
 *
 * <p>Thread-safe.
 */
final class AbsentReplicas {

    /** Covers a reboot, and bounds how long deleted or unencrypted messages remain in the log. */
    static final Duration ABSENCE_MAX = Duration.ofHours(1);

    /** An estimate for Ratis' record of an entry: its position, its interned term and index, and their map nodes. */
    private static final int ENTRY_HEAP_BYTES = 256;

    /**
     * One in this many segment files is assumed to stay cached. While a follower is absent, Ratis evicts at most one
     * segment per new segment, and never makes up for an eviction that it has missed.
     */
    private static final int CACHED_DIVISOR = 32;

    private static final Logger LOG = System.getLogger(AbsentReplicas.class.getName());

    /**
     * The size of a Raft log.
     *
     * @param contentBytes the bytes stored outside the Ratis segment files
     */
    record LogSize(long entries, long segmentBytes, long contentBytes) {

        long bytes() {
            return segmentBytes + contentBytes;
        }

        boolean isWithin(CatchUpLimits limits) {
            return bytes() <= limits.diskBytes()
                    && entries * ENTRY_HEAP_BYTES + segmentBytes / CACHED_DIVISOR <= limits.heapBytes();
        }
    }

    /** @param isGivenUp whether entries that the replica lacks have been released */
    private record Lag(long commitIndex, long sinceNanos, boolean isGivenUp) {}

    private final String shard;
    private final LongSupplier nanoClock;

    /** The replicas that were behind the previous checkpoint. Guarded by {@code this}, as are the fields below. */
    private final Map<String, Lag> lags = new HashMap<>();

    private long previousCheckpoint = Long.MAX_VALUE;
    private long releasedIndex = -1;

    AbsentReplicas(String shard, LongSupplier nanoClock) {
        this.shard = shard;
        this.nanoClock = nanoClock;
    }

    /**
     * Returns the last index that may be purged. Call this at each checkpoint.
     *
     * @param commitIndexes the commit index of each other replica, or -1 if this node has not learned it
     */
    synchronized long release(long checkpoint, Map<String, Long> commitIndexes, LogSize size, CatchUpLimits limits) {
        long now = nanoClock.getAsLong();
        lags.entrySet()
                .removeIf(
                        lag -> commitIndexes.getOrDefault(lag.getKey(), Long.MAX_VALUE) != lag.getValue().commitIndex);
        long through = checkpoint;
        for (Map.Entry<String, Long> replica : commitIndexes.entrySet()) {
            long index = replica.getValue();
            if (index >= checkpoint) {
                continue;
            }
            Lag lag = lags.computeIfAbsent(replica.getKey(), any -> new Lag(index, now, false));
            if (lag.isGivenUp || limits.diskBytes() == 0) {
                lags.put(replica.getKey(), new Lag(index, now, true));
                continue;
            }
            // For a replica that has only just fallen behind, the size includes entries that this purge removes.
            if (index >= previousCheckpoint
                    || (size.isWithin(limits) && now - lag.sinceNanos <= ABSENCE_MAX.toNanos())) {
                through = Math.min(through, index);
                continue;
            }
            lags.put(replica.getKey(), new Lag(index, now, true));
            if (index >= releasedIndex) {
                LOG.log(
                        Level.INFO,
                        "Shard {0} stops keeping {1} Raft log entries ({2} bytes) for {3}, which may need a Raft snapshot",
                        shard,
                        size.entries,
                        size.bytes(),
                        replica.getKey());
            }
        }
        previousCheckpoint = checkpoint;
        // The result never decreases, because Ratis may have ignored the previous request to purge.
        releasedIndex = Math.max(releasedIndex, through);
        return Math.min(checkpoint, releasedIndex);
    }
}
