package io.mq.core.command.log;

import io.mq.batch.RecordBatch;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.Fields;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The journal's record of a "placed" batch: a large batch that was written and fsynced directly to its segment. To
 * avoid writing the data twice, the journal stores only the batch header. This command is applied only during a journal
 * replay, which reads the batch back from the segment.
 *
 * @param header the first {@link RecordBatch#HEADER_BYTES} bytes of the batch, with its offset assigned; never modified
 */
public record PlacedAppendCommand(PartitionId partition, ByteBuffer header) implements Command<AppendCommand.Appended> {

    /**
     * Creates the header-only form of an append. The batch must already have its offset and be fsynced to its segment.
     */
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
    public CommandTraits traits() {
        // The batch is already in its segment.
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        Fields.put(out, partition);
        out.addRaw(header());
    }

    public static PlacedAppendCommand read(ByteBuffer source) {
        return new PlacedAppendCommand(Fields.partition(source), source.slice());
    }
}
