package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;

/**
 * Where a command has stored a batch. The command itself cannot say so, because offsets are assigned after it is
 * durable.
 *
 * @param index the command's journal index
 * @param fingerprint tells the batch from the others that were offered to this log at this index
 */
public record Receipt(long index, PartitionId log, long baseOffset, int count, int fingerprint) {

    public static Receipt of(long index, PartitionId log, long baseOffset, RecordBatch batch) {
        return new Receipt(index, log, baseOffset, batch.count(), (int) batch.fingerprintAt(baseOffset));
    }

    public long endOffset() {
        return baseOffset + count;
    }

    /** Returns whether this is the receipt for a batch of its index. */
    public boolean isFor(CarriedBatch offered) {
        return equals(of(index, offered.log(), baseOffset, offered.batch()));
    }
}
