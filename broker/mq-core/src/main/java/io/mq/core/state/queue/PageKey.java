package io.mq.core.state.queue;

import io.mq.core.message.PartitionId;

/**
 * Identifies a page of a backlog or delay index in a checkpoint.
 *
 * @param group the consumer group, or an empty string if the page does not belong to a group
 */
public record PageKey(String group, PartitionId partition, long number) {
    @Override
    public boolean equals(Object other) {
        return other instanceof PageKey that
                && number == that.number
                && partition.equals(that.partition)
                && group.equals(that.group);
    }

    @Override
    public int hashCode() {
        return 31 * partition.hashWith(group) + Long.hashCode(number);
    }
}
