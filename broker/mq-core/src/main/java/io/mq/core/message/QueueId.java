package io.mq.core.message;

/** Identifies a queue: the combination of a queue group and a partition. */
public record QueueId(String group, PartitionId partition) {
    @Override
    public boolean equals(Object other) {
        return other instanceof QueueId that && partition.equals(that.partition) && group.equals(that.group);
    }

    @Override
    public int hashCode() {
        return partition.hashWith(group);
    }
}
