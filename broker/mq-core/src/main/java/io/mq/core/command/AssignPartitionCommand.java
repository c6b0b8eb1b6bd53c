package io.mq.core.command;

import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;

/**
 * Starts a new generation when a partition is assigned to another member of a consumer group. All nodes then refuse
 * offset commits from earlier generations. Returns the new generation.
 *
 * @param after the last generation known to the group coordinator, or 0 if none. The new generation is higher than both
 *     this number and the generation stored in the shard.
 */
public record AssignPartitionCommand(String group, PartitionId partition, long after) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.ASSIGN_PARTITION;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(group) + Fields.PARTITION_BYTES + 8;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group);
        Fields.put(target, partition);
        target.putLong(after);
    }

    static AssignPartitionCommand read(ByteBuffer source) {
        return new AssignPartitionCommand(Fields.text(source), Fields.partition(source), source.getLong());
    }
}
