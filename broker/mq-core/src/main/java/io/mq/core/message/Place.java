package io.mq.core.message;

/** The location of a record: an offset in a partition's log or in one of its side logs. */
public record Place(PartitionId log, long offset) {
    /** Returns whether this record is deleted when the given log is truncated to begin at {@code start}. */
    public boolean isBefore(PartitionId truncated, long start) {
        return log.equals(truncated) && offset < start;
    }
}
