package io.mq.core.command.deduplication;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.command.transaction.TransactionResult.CommittedBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.DeduplicationId;
import java.util.Optional;

/**
 * Appends or schedules a batch, unless the shard remembers its deduplication id at the batch's append time.
 *
 * @param part has a deduplication id
 */
public record AppendOnceCommand(BatchPart part) implements Command<CommittedBatch> {
    @Override
    public CommandType type() {
        return CommandType.APPEND_ONCE;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.carrying(part.carried());
    }

    @Override
    public void pack(Packer out) {
        part.id()
                .orElseThrow()
                .pack(out.add(part.log()).add(part.dueAt()).add(part.batch().bytes()));
    }

    public static AppendOnceCommand unpack(Unpacker in) {
        return new AppendOnceCommand(new BatchPart(
                in.nextPartition(), in.nextLong(), in.nextBatch(), Optional.of(DeduplicationId.Windowed.unpack(in))));
    }
}
