package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Unpacker;

/**
 * Frees heap by writing the due times of a full page of the delay index to the side log that holds the page's scheduled
 * messages. Returns false and does nothing if those due times are no longer on the heap.
 */
public record StoreDueTimesCommand(PartitionId log, long page, RecordBatch batch) implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.STORE_DUE_TIMES;
    }

    @Override
    public void pack(Packer out) {
        out.add(log).add(page).add(batch.bytes());
    }

    static StoreDueTimesCommand unpack(Unpacker in) {
        return new StoreDueTimesCommand(in.nextPartition(), in.nextLong(), in.nextBatch());
    }
}
