package io.mq.core.command.topic;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * Changes a topic's partition count or configuration.
 *
 * @param partitions the new partition count, which must not be lower than the current count; 0 for no change
 * @param change the settings to change; settings that are empty keep their current values
 * @param isTagged whether to write the settings as {@linkplain TopicFields tagged fields} even if an older layout
 *     holds them
 */
public record AlterTopicCommand(int topicId, int partitions, TopicConfig change, boolean isTagged)
        implements Command<Topic> {

    public AlterTopicCommand(int topicId, int partitions, TopicConfig change) {
        this(topicId, partitions, change, false);
    }

    @Override
    public CommandType type() {
        return switch (TopicFields.Layout.of(change, isTagged)) {
            case TAGGED -> CommandType.ALTER_TAGGED_TOPIC;
            case DELETE_SETTLED -> CommandType.ALTER_TOPIC_WITH_DELETE_SETTLED;
            case TIERED -> CommandType.ALTER_TIERED_TOPIC;
            case LIFETIME -> CommandType.ALTER_TOPIC_WITH_LIFETIME;
            case BASIC -> CommandType.ALTER_TOPIC;
        };
    }

    @Override
    public int levelOfValues() {
        return change.level();
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> budget.reservePartitions(topicId, partitions),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        out.addInt32(topicId).addInt32(partitions);
        TopicFields.put(out, change, isTagged);
    }

    public static AlterTopicCommand read(ByteBuffer source) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), TopicConfig.unpack(new Unpacker(source)), true);
    }
}
