package io.mq.ejb.ratis;

import java.time.Duration;

/**
 * How far a replica is with a leader's checkpoint. Ratis 3.2.2 refuses all entries from when a leader asks for one, and hears
 * that it is in place only when a leader asks once more. Nobody does so who takes the replica for one that the log suffices for.
 *
 * <p>Safe for use by any thread.
 */
final class CheckpointTakeover {

    /** A leader that asks does so with each heartbeat. */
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

    /** Says that the engine has heard of the checkpoint, or that none has come. */
    synchronized void end() {
        stage = Stage.NONE;
    }

    synchronized boolean isUnderWay() {
        return stage != Stage.NONE;
    }

    /** Whether the engine would wait for ever. */
    synchronized boolean isAbandoned() {
        return stage == Stage.IN_PLACE && System.nanoTime() - inPlaceNanos > ASKED_WITHIN.toNanos();
    }
}
