package io.mq.core.command;

import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;

/**
 * Changes a topic.
 *
 * @param partitions the new number, at least the present one; 0 leaves it
 * @param change what it sets is set; what it leaves empty stays
 */
public record AlterTopicCommand(int topicId, int partitions, TopicConfig change) implements Command<Topic> {

    @Override
    public CommandType type() {
        return change.lifetime().isSet() ? CommandType.ALTER_TOPIC_WITH_LIFETIME : CommandType.ALTER_TOPIC;
    }

    @Override
    public int sizeInBytes() {
        return 4 + 4 + TopicFields.sizeOf(change);
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putInt(topicId).putInt(partitions);
        TopicFields.put(target, change);
    }

    static AlterTopicCommand read(ByteBuffer source) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), TopicFields.config(source));
    }

    static AlterTopicCommand readFirst(ByteBuffer source) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), TopicFields.firstConfig(source));
    }

    static AlterTopicCommand readWithLifetime(ByteBuffer source) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), TopicFields.configWithLifetime(source));
    }
}
