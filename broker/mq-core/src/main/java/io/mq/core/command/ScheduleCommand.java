package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Appends a batch of scheduled messages to a side log, where they wait until they are due. Returns the batch's base
 * offset in the side log.
 */
public record ScheduleCommand(PartitionId log, long dueAt, RecordBatch batch) implements PackedCommand<Long> {

    @Override
    public CommandType type() {
        return CommandType.SCHEDULE;
    }

    @Override
    public void pack(Packer out) {
        out.add(log).add(dueAt).add(batch.bytes());
    }

    static ScheduleCommand unpack(Unpacker in) {
        return new ScheduleCommand(in.nextPartition(), in.nextLong(), in.nextBatch());
    }
}
