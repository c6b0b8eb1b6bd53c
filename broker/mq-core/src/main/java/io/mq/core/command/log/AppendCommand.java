package io.mq.core.command.log;

import io.mq.batch.RecordBatch;
import io.mq.core.command.CarriedBatch;
import io.mq.core.command.CarriedBatch.Content;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.command.Fields;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * Appends a batch to a partition.
 *
 * @param batch the batch, with its append time set; applying the command writes the base offset and leader epoch into
 *     the batch in place
 */
public record AppendCommand(PartitionId partition, RecordBatch batch) implements Command<AppendCommand.Appended> {

    /**
     * The result of an append.
     *
     * @param baseOffset the offset of the batch's first record
     * @param isDuplicate whether the batch was a retry of a batch that is already stored
     */
    public record Appended(long baseOffset, boolean isDuplicate) {}

    @Override
    public CommandType type() {
        return CommandType.APPEND;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(new CarriedBatch(Content.PUBLISHED, partition, batch)),
                budget -> budget.reserveSequences(batch.producerId(), partition),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        Fields.put(out, partition);
        out.addRaw(batch.bytes());
    }

    public static AppendCommand read(ByteBuffer source) {
        return new AppendCommand(Fields.partition(source), RecordBatch.wrap(source));
    }
}
