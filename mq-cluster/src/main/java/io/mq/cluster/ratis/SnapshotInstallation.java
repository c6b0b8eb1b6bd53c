package io.mq.cluster.ratis;

import java.time.Duration;

/**
 * Tracks a follower's progress in installing a snapshot from the leader.
 *
 * <p>Once a leader has requested an installation, Ratis 3.2.2 rejects all appends. Ratis notices that the snapshot is
 * installed only when a leader repeats the request. A leader that can send the missing entries from its own log never
 * repeats the request, so the follower must detect this case and reopen its log.
 *
 * <p>Thread-safe.
 */
final class SnapshotInstallation {

    /**
     * How long to wait for the leader to repeat its request. A leader that wants a snapshot installed repeats the
     * request with each heartbeat.
     */
    private static final Duration ASKED_WITHIN = Duration.ofSeconds(5);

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

    /** Records that Ratis has noticed the installed snapshot, or that no snapshot was installed. */
    synchronized void end() {
        stage = Stage.NONE;
    }

    synchronized boolean isUnderWay() {
        return stage != Stage.NONE;
    }

    /**
     * Returns whether the snapshot is installed but no leader has repeated its request, so that Ratis would wait
     * forever.
     */
    synchronized boolean isAbandoned() {
        return stage == Stage.IN_PLACE && System.nanoTime() - inPlaceNanos > ASKED_WITHIN.toNanos();
    }
}
