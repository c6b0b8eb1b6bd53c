package io.mq.core.command;

import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;

/**
 * Advances a log's start offset, which deletes older messages. The command carries the offset that retention chose, so
 * a journal replay or a replica deletes the same messages regardless of its clock. Messages that a queue group still
 * needs, and pending scheduled messages, are kept.
 *
 * @param logStart the first offset to keep; ignored if it is before the current start offset
 */
public record AdvanceLogStartCommand(PartitionId partition, long logStart)
        implements Command<AdvanceLogStartCommand.Advanced> {

    /** The result: the log's start offset after the command. */
    public record Advanced(long logStart) {}

    @Override
    public CommandType type() {
        return CommandType.ADVANCE_LOG_START;
    }

    @Override
    public int sizeInBytes() {
        return Fields.PARTITION_BYTES + 8;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, partition);
        target.putLong(logStart);
    }

    static AdvanceLogStartCommand read(ByteBuffer source) {
        return new AdvanceLogStartCommand(Fields.partition(source), source.getLong());
    }
}
