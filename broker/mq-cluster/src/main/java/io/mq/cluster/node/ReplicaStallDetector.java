package io.mq.cluster.node;

import io.mq.cluster.ratis.ShardReplica.Progress;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Detects a replica that has entries to fsync or to apply but makes no progress. Confined to one thread. */
final class ReplicaStallDetector {

    /**
     * The time without progress that counts as a stall. It is far longer than applying the largest entry takes on a
     * busy disk.
     */
    static final Duration STALLED_AFTER = Duration.ofSeconds(10);

    /** Caps the time counted between two checks, so that a pause of the whole process is not mistaken for a stall. */
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(1);

    private final LongSupplier nanoClock;

    private Progress last = new Progress(-1, -1, -1, -1);
    private long checkedNanos;
    private long waitedNanos;

    ReplicaStallDetector(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records the replica's progress and returns whether it has stalled. Call this several times a second. */
    boolean isStalled(Progress progress) {
        long now = nanoClock.getAsLong();
        boolean awaitsApply = last.commitIndex() > last.appliedIndex();
        boolean awaitsFsync = last.lastIndex() > last.flushIndex() && progress.flushIndex() == last.flushIndex();
        boolean isWaiting = (awaitsApply || awaitsFsync) && progress.appliedIndex() == last.appliedIndex();
        waitedNanos = isWaiting ? waitedNanos + Math.min(now - checkedNanos, INTERVAL_MAX.toNanos()) : 0;
        checkedNanos = now;
        last = progress;
        return waitedNanos >= STALLED_AFTER.toNanos();
    }
}
