package io.mq.core.command.queue;

import io.mq.batch.RecordBatch;
import io.mq.core.command.CarriedBatch;
import io.mq.core.command.CarriedBatch.Content;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Appends a batch of scheduled messages to a side log, where they wait until they are due. Returns the batch's base
 * offset in the side log.
 */
public record ScheduleCommand(PartitionId log, long dueAt, RecordBatch batch) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.SCHEDULE;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.carrying(
                new CarriedBatch(Content.PUBLISHED, log, batch, OptionalLong.of(dueAt), Optional.empty()));
    }

    @Override
    public void pack(Packer out) {
        out.add(log).add(dueAt).add(batch.bytes());
    }

    public static ScheduleCommand unpack(Unpacker in) {
        return new ScheduleCommand(in.nextPartition(), in.nextLong(), in.nextBatch());
    }
}
