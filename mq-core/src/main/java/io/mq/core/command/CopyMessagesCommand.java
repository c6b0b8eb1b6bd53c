package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import java.util.List;

/**
 * Appends copies of a queue's messages to another log of the shard and notes where they are, in one step. Answers false, and changes
 * nothing, where one of them is no longer as its submitter saw it; copies that are only kept need not all be of use.
 *
 * @param batch has a record for each of the sources
 */
public record CopyMessagesCommand(
        QueueId queue, Purpose purpose, List<Source> sources, PartitionId target, RecordBatch batch)
        implements PackedCommand<Boolean> {

    /** Stored by position. */
    public enum Purpose {
        BURY,
        KEEP,
        EDIT
    }

    /**
     * @param content where the record was read
     * @param bytes of the copy
     */
    public record Source(long offset, Place content, int bytes) {}

    @Override
    public CommandType type() {
        return CommandType.COPY_MESSAGES;
    }

    @Override
    public void pack(Packer out) {
        out.add(queue)
                .add(purpose)
                .addAll(sources, each -> out.add(each.offset).add(each.content).add(each.bytes));
        out.add(target).add(batch.bytes());
    }

    static CopyMessagesCommand unpack(Unpacker in) {
        return new CopyMessagesCommand(
                in.nextQueue(),
                in.nextOf(Purpose.values()),
                in.nextList(() -> new Source(in.nextLong(), in.nextPlace(), in.nextInt())),
                in.nextPartition(),
                in.nextBatch());
    }
}
