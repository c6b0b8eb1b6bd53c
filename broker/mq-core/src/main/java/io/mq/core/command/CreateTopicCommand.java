package io.mq.core.command;

import io.mq.core.message.Lifetime;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Creates a topic. If a topic with the same name, partition count and configuration exists, returns that topic.
 *
 * @param segmentBytes the broker's configured segment size at the time of submission
 * @param shards the number of shards over which to spread the partitions
 */
public record CreateTopicCommand(
        String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt, int shards)
        implements Command<CreateTopicCommand.Created> {

    /** Creates a command for a topic whose partitions are all in one shard. */
    public CreateTopicCommand(String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt) {
        this(name, partitions, config, segmentBytes, createdAt, 1);
    }

    /** The result: the topic, and whether this command created it. */
    public record Created(Topic topic, boolean isNew) {}

    @Override
    public CommandType type() {
        if (config.lifetime().deleteSettled().isPresent()) {
            return CommandType.CREATE_TOPIC_WITH_DELETE_SETTLED;
        }
        if (config.localRetention().isPresent()) {
            return CommandType.CREATE_TIERED_TOPIC;
        }
        if (config.lifetime().isSet()) {
            return CommandType.CREATE_TOPIC_WITH_LIFETIME;
        }
        return shards == 1 ? CommandType.CREATE_TOPIC : CommandType.CREATE_TOPIC_IN_SHARDS;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(name)
                + 4
                + TopicFields.sizeOf(config)
                + 4
                + Fields.TIME_BYTES
                + (type() == CommandType.CREATE_TOPIC ? 0 : 4);
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, name);
        target.putInt(partitions);
        TopicFields.put(target, config);
        target.putInt(segmentBytes);
        Fields.put(target, createdAt);
        if (type() != CommandType.CREATE_TOPIC) {
            target.putInt(shards);
        }
    }

    static CreateTopicCommand read(ByteBuffer source) {
        return new CreateTopicCommand(
                Fields.text(source), source.getInt(), TopicFields.config(source), source.getInt(), Fields.time(source));
    }

    static CreateTopicCommand readFirst(ByteBuffer source) {
        return new CreateTopicCommand(
                Fields.text(source),
                source.getInt(),
                TopicFields.firstConfig(source),
                source.getInt(),
                Fields.time(source));
    }

    static CreateTopicCommand readWithShards(ByteBuffer source) {
        CreateTopicCommand command = read(source);
        return new CreateTopicCommand(
                command.name,
                command.partitions,
                command.config,
                command.segmentBytes,
                command.createdAt,
                source.getInt());
    }

    static CreateTopicCommand readWithLifetime(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.BYTES);
    }

    static CreateTopicCommand readTiered(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.TIERED_BYTES);
    }

    static CreateTopicCommand readWithDeleteSettled(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.DELETE_SETTLED_BYTES);
    }

    private static CreateTopicCommand readWithLifetime(ByteBuffer source, int lifetimeBytes) {
        return new CreateTopicCommand(
                Fields.text(source),
                source.getInt(),
                TopicFields.configWithLifetime(source, lifetimeBytes),
                source.getInt(),
                Fields.time(source),
                source.getInt());
    }
}
