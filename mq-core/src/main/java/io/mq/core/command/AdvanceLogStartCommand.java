package io.mq.core.command;

import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;

/**
 * Gives up the messages below an offset. Retention decides once and journals its decision, so that a replay, or a
 * replica with another clock, gives up the same ones. What a queue or a schedule still needs stays.
 *
 * @param logStart the first offset that stays; an offset behind the present start changes nothing
 */
public record AdvanceLogStartCommand(PartitionId partition, long logStart)
        implements Command<AdvanceLogStartCommand.Advanced> {

    /** @param logStart where the log starts now */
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
