package io.mq.core.repeating;

/** Occurrences at a fixed distance in elapsed time. */
record Interval(long lengthMillis) implements Recurrence {

    @Override
    public long next(long afterMillis, long anchorMillis) {
        return latest(afterMillis, anchorMillis) + lengthMillis;
    }

    @Override
    public long latest(long atOrBeforeMillis, long anchorMillis) {
        return atOrBeforeMillis - Math.floorMod(atOrBeforeMillis - anchorMillis, lengthMillis);
    }
}
