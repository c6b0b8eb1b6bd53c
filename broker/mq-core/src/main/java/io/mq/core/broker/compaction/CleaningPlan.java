package io.mq.core.broker.compaction;

/**
 * The offsets that one pass examines. Invariant: tombstonesTo <= dirtyFrom.
 *
 * @param tombstonesFrom from here to {@code tombstonesTo}, tombstones are removed
 * @param dirtyFrom from here to {@code dirtyTo}, records replace the earlier ones with their keys
 */
record CleaningPlan(long tombstonesFrom, long tombstonesTo, long dirtyFrom, long dirtyTo) {

    boolean isEmpty() {
        return tombstonesFrom >= tombstonesTo && dirtyFrom >= dirtyTo;
    }

    long end() {
        return dirtyFrom < dirtyTo ? dirtyTo : tombstonesTo;
    }

    /** Returns the part of the plan before an offset. */
    CleaningPlan before(long offset) {
        return new CleaningPlan(tombstonesFrom, Math.min(tombstonesTo, offset), dirtyFrom, Math.min(dirtyTo, offset));
    }
}
