package io.mq.core.command;

import io.mq.core.message.Placement;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Tells a shard of a topic as the catalog, which is another shard's, has it: the shard comes to hold its share of the
 * partitions. One that it has under the same name and a smaller id is gone from the catalog, and goes; one with a greater
 * id is newer than what the shard is told, and stays.
 *
 * @param hasPlacement whether the shard is told where the partitions are; else it deals them out as the catalog has
 */
public record PutTopicCommand(Topic topic, boolean hasPlacement) implements Command<Topic> {

    public PutTopicCommand {
        hasPlacement |= topic.config().lifetime().isSet();
    }

    public PutTopicCommand(Topic topic) {
        this(topic, false);
    }

    @Override
    public CommandType type() {
        if (topic.config().lifetime().isSet()) {
            return CommandType.PUT_TOPIC_WITH_LIFETIME;
        }
        return hasPlacement ? CommandType.PUT_PLACED_TOPIC : CommandType.PUT_TOPIC;
    }

    @Override
    public int sizeInBytes() {
        int bytes =
                4 + Fields.sizeOf(topic.name()) + 4 + TopicFields.sizeOf(topic.config()) + 4 + Fields.TIME_BYTES + 4;
        return hasPlacement ? bytes + 4 + topic.placement().toBytes().length : bytes;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putInt(topic.id());
        Fields.put(target, topic.name());
        target.putInt(topic.partitions());
        TopicFields.put(target, topic.config());
        target.putInt(topic.segmentBytes());
        Fields.put(target, topic.createdAt());
        target.putInt(topic.shards());
        if (hasPlacement) {
            Fields.put(target, topic.placement().toBytes());
        }
    }

    static PutTopicCommand read(ByteBuffer source) {
        return new PutTopicCommand(topic(source, TopicFields::config));
    }

    static PutTopicCommand readWithPlacement(ByteBuffer source) {
        return placed(topic(source, TopicFields::config), source);
    }

    static PutTopicCommand readWithLifetime(ByteBuffer source) {
        return placed(topic(source, TopicFields::configWithLifetime), source);
    }

    private static Topic topic(ByteBuffer source, Function<ByteBuffer, TopicConfig> config) {
        return new Topic(
                source.getInt(),
                Fields.text(source),
                source.getInt(),
                config.apply(source),
                source.getInt(),
                Fields.time(source),
                source.getInt());
    }

    private static PutTopicCommand placed(Topic topic, ByteBuffer source) {
        return new PutTopicCommand(topic.with(Placement.fromBytes(Fields.bytes(source))), true);
    }
}
