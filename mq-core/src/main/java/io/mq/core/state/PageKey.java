package io.mq.core.state;

import io.mq.core.message.PartitionId;

/**
 * Names a page of bytes in a checkpoint.
 *
 * @param group empty for what belongs to no consumer group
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
