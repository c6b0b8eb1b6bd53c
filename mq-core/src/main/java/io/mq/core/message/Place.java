package io.mq.core.message;

/** Where a record is stored: in a partition's log, or in one of its side logs. */
public record Place(PartitionId log, long offset) {
    /** Whether it is gone once a log starts at this offset. */
    public boolean isBefore(PartitionId truncated, long start) {
        return log.equals(truncated) && offset < start;
    }
}
