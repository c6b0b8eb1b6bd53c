package io.mq.core.command.topic;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.command.Fields;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.nio.ByteBuffer;

/**
 * Copies a topic's definition from the catalog shard to another shard. That shard then creates the partitions that are
 * assigned to it.
 *
 * <p>If a topic was deleted and recreated, the shard may already have a topic with this name but a different id. The
 * shard keeps the topic with the higher id, which is the newer topic.
 *
 * @param hasPlacement whether the command includes the mapping of partitions to shards; if not, the shard computes the
 *     same default mapping as the catalog
 * @param isTagged whether to write the settings as {@linkplain TopicFields tagged fields} even if an older layout
 *     holds them
 */
public record PutTopicCommand(Topic topic, boolean hasPlacement, boolean isTagged) implements Command<Topic> {

    public PutTopicCommand {
        hasPlacement |= TopicFields.Layout.of(topic.config(), isTagged) != TopicFields.Layout.BASIC;
    }

    public PutTopicCommand(Topic topic, boolean hasPlacement) {
        this(topic, hasPlacement, false);
    }

    public PutTopicCommand(Topic topic) {
        this(topic, false);
    }

    @Override
    public CommandType type() {
        return switch (TopicFields.Layout.of(topic.config(), isTagged)) {
            case TAGGED -> CommandType.PUT_TAGGED_TOPIC;
            case DELETE_SETTLED -> CommandType.PUT_TOPIC_WITH_DELETE_SETTLED;
            case TIERED -> CommandType.PUT_TIERED_TOPIC;
            case LIFETIME -> CommandType.PUT_TOPIC_WITH_LIFETIME;
            case BASIC -> hasPlacement ? CommandType.PUT_PLACED_TOPIC : CommandType.PUT_TOPIC;
        };
    }

    @Override
    public int levelOfValues() {
        return topic.config().level();
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.addInt32(topic.id());
        Fields.put(out, topic.name());
        out.addInt32(topic.partitions());
        TopicFields.put(out, topic.config(), isTagged);
        out.addInt32(topic.segmentBytes());
        Fields.put(out, topic.createdAt());
        out.addInt32(topic.shards());
        if (hasPlacement) {
            Fields.put(out, topic.placement().toBytes());
        }
    }

    public static PutTopicCommand read(ByteBuffer source) {
        Topic topic = new Topic(
                source.getInt(),
                Fields.text(source),
                source.getInt(),
                TopicConfig.unpack(new Unpacker(source)),
                source.getInt(),
                Fields.time(source),
                source.getInt(),
                Placement.fromBytes(Fields.bytes(source)));
        return new PutTopicCommand(topic, true, true);
    }
}
