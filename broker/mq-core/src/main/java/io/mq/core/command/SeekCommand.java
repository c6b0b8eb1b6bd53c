package io.mq.core.command;

import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * Moves a consumer group's offsets forward or backward. Either all of the given partitions are changed or none is.
 *
 * @param targets for each partition, the next offset that the group will read
 */
public record SeekCommand(String group, Instant soughtAt, List<Target> targets)
        implements Command<List<SeekCommand.Sought>> {

    public SeekCommand {
        targets = List.copyOf(targets);
    }

    /** A partition, and the next offset that the group will read from it. */
    public record Target(PartitionId partition, long offset) {

        static final int BYTES = Fields.PARTITION_BYTES + 8;

        void writeTo(ByteBuffer target) {
            Fields.put(target, partition);
            target.putLong(offset);
        }

        static Target read(ByteBuffer source) {
            return new Target(Fields.partition(source), source.getLong());
        }
    }

    /**
     * The result of a seek, or of its dry run, in one partition.
     *
     * @param before the previously committed offset, if any
     * @param offset the new committed offset
     */
    public record Sought(int partition, OptionalLong before, long offset) {}

    @Override
    public CommandType type() {
        return CommandType.SEEK;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(group) + Fields.TIME_BYTES + 4 + targets.size() * Target.BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group);
        Fields.put(target, soughtAt);
        Fields.put(target, targets, (bytes, each) -> each.writeTo(bytes));
    }

    static SeekCommand read(ByteBuffer source) {
        return new SeekCommand(Fields.text(source), Fields.time(source), Fields.list(source, Target::read));
    }
}
