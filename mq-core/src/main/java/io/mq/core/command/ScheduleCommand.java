package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/** Appends a batch to a side log, where it waits until it is due; answers its first offset there. */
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
