package io.mq.core.storage;

/**
 * The state of a log as saved in a checkpoint. Recovery starts from this state.
 *
 * @param start the first readable offset
 * @param end the next offset to be assigned
 * @param activeBase the base offset of the active segment
 * @param activeBytes the size of the active segment
 * @param maxTimeMillis the latest append time of any record so far, or 0 if nothing has been appended
 */
public record LogState(long start, long end, long activeBase, int activeBytes, long maxTimeMillis) {

    public static final LogState NEW = new LogState(0, 0, 0, 0, 0);
}
