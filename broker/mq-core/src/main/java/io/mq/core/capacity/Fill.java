package io.mq.core.capacity;

/** How much of a limit is in use. Stored state may exceed a limit that has been lowered. */
public record Fill(long used, long max) {

    public long free() {
        return max - used;
    }

    public double ratio() {
        return max <= 0 ? 1 : (double) used / max;
    }
}
