package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Optional;

/**
 * Ends the wait of scheduled messages. Answers false, and changes nothing, where one of them does not wait any more.
 *
 * @param batch the same messages, which join the partition; empty where they are cancelled
 * @param pages what the submitter has found out about pages whose due times are on disk
 */
public record UnscheduleCommand(
        PartitionId partition, List<Place> messages, Optional<RecordBatch> batch, List<NextDue> pages)
        implements PackedCommand<Boolean> {

    /** None of a page's other messages is due before this time. */
    public record NextDue(PartitionId log, long page, long at) {}

    @Override
    public CommandType type() {
        return CommandType.UNSCHEDULE;
    }

    @Override
    public void pack(Packer out) {
        out.add(partition).addAll(messages, out::add).addOptional(batch, due -> out.add(due.bytes()));
        out.addAll(pages, each -> out.add(each.log).add(each.page).add(each.at));
    }

    static UnscheduleCommand unpack(Unpacker in) {
        return new UnscheduleCommand(
                in.nextPartition(),
                in.nextList(in::nextPlace),
                in.nextOptional(in::nextBatch),
                in.nextList(() -> new NextDue(in.nextPartition(), in.nextLong(), in.nextLong())));
    }
}
