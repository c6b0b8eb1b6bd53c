package io.mq.core.message;

/** A partition as one queue group works on it. */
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
