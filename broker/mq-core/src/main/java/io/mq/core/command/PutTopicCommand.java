package io.mq.core.command;

import io.mq.core.message.Lifetime;
import io.mq.core.message.Placement;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Copies a topic's definition from the catalog shard to another shard. That shard then creates the partitions that are
 * assigned to it.
 *
 * <p>If a topic was deleted and recreated, the shard may already have a topic with this name but a different id. The
 * shard keeps the topic with the higher id, which is the newer topic.
 *
 * @param hasPlacement whether the command includes the mapping of partitions to shards; if not, the shard computes the
 *     same default mapping as the catalog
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
        if (topic.config().lifetime().deleteSettled().isPresent()) {
            return CommandType.PUT_TOPIC_WITH_DELETE_SETTLED;
        }
        if (topic.config().localRetention().isPresent()) {
            return CommandType.PUT_TIERED_TOPIC;
        }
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
        return readWithLifetime(source, Lifetime.BYTES);
    }

    static PutTopicCommand readTiered(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.TIERED_BYTES);
    }

    static PutTopicCommand readWithDeleteSettled(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.DELETE_SETTLED_BYTES);
    }

    private static PutTopicCommand readWithLifetime(ByteBuffer source, int lifetimeBytes) {
        return placed(topic(source, fields -> TopicFields.configWithLifetime(fields, lifetimeBytes)), source);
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
