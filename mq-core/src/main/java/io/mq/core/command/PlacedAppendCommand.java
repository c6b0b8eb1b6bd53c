package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * An append that is journaled by reference. The batch has already been fsynced into its segment, so the journal stores
 * only the batch header, which avoids writing the data twice. This command is applied only during a replay.
 *
 * @param header the first {@link RecordBatch#HEADER_BYTES} bytes of the batch, with its offset assigned; never modified
 */
public record PlacedAppendCommand(PartitionId partition, ByteBuffer header) implements Command<AppendCommand.Appended> {

    /** Converts an append to its by-reference form. The batch must have its offset assigned and be fsynced. */
    public static PlacedAppendCommand of(AppendCommand append) {
        return new PlacedAppendCommand(
                append.partition(), append.batch().bytes().slice(0, RecordBatch.HEADER_BYTES));
    }

    /** Returns the header as a little-endian buffer with its own position and limit. */
    @Override
    public ByteBuffer header() {
        return header.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public CommandType type() {
        return CommandType.PLACED_APPEND;
    }

    @Override
    public int sizeInBytes() {
        return Fields.PARTITION_BYTES + RecordBatch.HEADER_BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, partition);
        target.put(header());
    }

    static PlacedAppendCommand read(ByteBuffer source) {
        return new PlacedAppendCommand(Fields.partition(source), source.slice());
    }
}
