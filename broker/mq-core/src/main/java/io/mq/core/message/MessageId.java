package io.mq.core.message;

/**
 * Formats the id of a stored message: {@code <topic id>-<partition>-<offset>}. The id is unique within a data
 * directory, because topic ids are never reused. It is computed on demand and not stored in the log.
 */
public final class MessageId {

    private MessageId() {}

    public static String of(PartitionId partition, long offset) {
        return partition.topicId() + "-" + partition.partition() + "-" + offset;
    }

    /** Returns the text that precedes the offset in the ids of a partition. */
    public static String prefixOf(PartitionId partition) {
        return partition.topicId() + "-" + partition.partition() + "-";
    }
}
