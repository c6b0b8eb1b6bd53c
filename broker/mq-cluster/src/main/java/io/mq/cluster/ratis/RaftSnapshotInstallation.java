package io.mq.cluster.ratis;

import java.time.Duration;

/**
 * Tracks a follower's progress in installing a snapshot from the leader.
 *
 * <p>After an install-snapshot request, Ratis on the follower rejects all appends until it notices that the
 * installation has finished. It notices only when a leader repeats the request. But a leader whose log has the missing
 * entries, such as a newly elected leader, sends appends instead, and the follower would reject them forever. This
 * class detects that case, so that the follower can recover by reopening its log.
 *
 * <p>Thread-safe.
 */
final class RaftSnapshotInstallation {

    /**
     * How long to wait, after the snapshot is installed, for the leader's next install-snapshot request. A leader that
     * is waiting for the installation repeats that request with each heartbeat.
     */
    private static final Duration REPEAT_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private enum Stage {
        NONE,
        FETCHING,
        IN_PLACE
    }

    /** Guarded by {@code this}, as is {@link #inPlaceNanos}. */
    private Stage stage = Stage.NONE;

    private long inPlaceNanos;

    synchronized void begin() {
        stage = Stage.FETCHING;
    }

    synchronized void inPlace() {
        stage = Stage.IN_PLACE;
        inPlaceNanos = System.nanoTime();
    }

    /**
     * Stops tracking the installation. Called when Ratis has noticed the result of the fetch, or when the fetch has
     * failed.
     */
    synchronized void end() {
        stage = Stage.NONE;
    }

    /**
     * Returns whether the snapshot is installed but no leader has repeated its request, so that Ratis would wait
     * forever.
     */
    synchronized boolean isAbandoned() {
        return stage == Stage.IN_PLACE && System.nanoTime() - inPlaceNanos > REPEAT_REQUEST_TIMEOUT.toNanos();
    }
}
