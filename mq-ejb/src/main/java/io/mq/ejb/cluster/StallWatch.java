package io.mq.ejb.cluster;

import io.mq.ejb.ratis.ShardReplica.Progress;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Notices that a replica applies nothing although it has committed entries to apply. Confined to one thread. */
final class StallWatch {

    /** Far longer than the largest entry takes to be applied on a busy disk. */
    static final Duration STALLED_AFTER = Duration.ofSeconds(10);

    /** A longer time between two checks counts as this much: the whole process may have been paused. */
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(1);

    private final LongSupplier nanoClock;

    private Progress last = new Progress(-1, -1);
    private long checkedNanos;
    private long waitedNanos;

    StallWatch(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** To be called several times a second. */
    boolean isStalled(Progress progress) {
        long now = nanoClock.getAsLong();
        boolean isWaiting = last.commitIndex() > last.appliedIndex() && progress.appliedIndex() == last.appliedIndex();
        waitedNanos = isWaiting ? waitedNanos + Math.min(now - checkedNanos, INTERVAL_MAX.toNanos()) : 0;
        checkedNanos = now;
        last = progress;
        return waitedNanos >= STALLED_AFTER.toNanos();
    }
}
