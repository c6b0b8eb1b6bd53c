package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * Advances a consumer group's committed offset. An offset at or before the committed offset changes nothing.
 *
 * @param offset the next offset that the group will read
 * @param metadata client-defined text that is stored and returned with the offset
 * @param generation the assignment generation in which the consumer received the messages. The commit is refused if a
 *     later generation exists. If empty, the generation is not checked.
 */
public record CommitOffsetCommand(
        String group, PartitionId partition, long offset, String metadata, Instant committedAt, OptionalLong generation)
        implements Command<CommitOffsetCommand.Committed> {

    /** The result: the group's committed offset after the command. */
    public record Committed(long offset) {}

    public CommitOffsetCommand {
        metadata = metadata.isEmpty() ? metadata : Packer.asStored(metadata);
    }

    public CommitOffsetCommand(String group, PartitionId partition, long offset, String metadata, Instant committedAt) {
        this(group, partition, offset, metadata, committedAt, OptionalLong.empty());
    }

    @Override
    public CommandType type() {
        return generation.isPresent() ? CommandType.COMMIT_IN_GENERATION : CommandType.COMMIT_OFFSET;
    }

    @Override
    public int sizeInBytes() {
        int bytes = Fields.sizeOf(group) + Fields.PARTITION_BYTES + 8 + Fields.sizeOf(metadata) + Fields.TIME_BYTES;
        return generation.isPresent() ? bytes + 8 : bytes;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group);
        Fields.put(target, partition);
        target.putLong(offset);
        Fields.put(target, metadata);
        Fields.put(target, committedAt);
        generation.ifPresent(target::putLong);
    }

    static CommitOffsetCommand read(ByteBuffer source) {
        return new CommitOffsetCommand(
                Fields.text(source),
                Fields.partition(source),
                source.getLong(),
                Fields.text(source),
                Fields.time(source));
    }

    static CommitOffsetCommand readWithGeneration(ByteBuffer source) {
        CommitOffsetCommand commit = read(source);
        return new CommitOffsetCommand(
                commit.group,
                commit.partition,
                commit.offset,
                commit.metadata,
                commit.committedAt,
                OptionalLong.of(source.getLong()));
    }
}
