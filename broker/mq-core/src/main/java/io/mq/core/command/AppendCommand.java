package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;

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
        return batch.isEncrypted() ? CommandType.ENCRYPTED_APPEND : CommandType.APPEND;
    }

    @Override
    public int sizeInBytes() {
        return Fields.PARTITION_BYTES + batch.sizeInBytes();
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, partition);
        target.put(batch.bytes());
    }

    static AppendCommand read(ByteBuffer source) {
        return new AppendCommand(Fields.partition(source), RecordBatch.wrap(source));
    }
}
