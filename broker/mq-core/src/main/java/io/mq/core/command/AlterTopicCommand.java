package io.mq.core.command;

import io.mq.core.message.Lifetime;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;

/**
 * Changes a topic's partition count or configuration.
 *
 * @param partitions the new partition count, which must not be lower than the current count; 0 for no change
 * @param change the settings to change; settings that are empty keep their current values
 */
public record AlterTopicCommand(int topicId, int partitions, TopicConfig change) implements Command<Topic> {

    @Override
    public CommandType type() {
        if (change.lifetime().deleteSettled().isPresent()) {
            return CommandType.ALTER_TOPIC_WITH_DELETE_SETTLED;
        }
        if (change.localRetention().isPresent()) {
            return CommandType.ALTER_TIERED_TOPIC;
        }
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
        return readWithLifetime(source, Lifetime.BYTES);
    }

    static AlterTopicCommand readTiered(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.TIERED_BYTES);
    }

    static AlterTopicCommand readWithDeleteSettled(ByteBuffer source) {
        return readWithLifetime(source, Lifetime.DELETE_SETTLED_BYTES);
    }

    private static AlterTopicCommand readWithLifetime(ByteBuffer source, int lifetimeBytes) {
        return new AlterTopicCommand(
                source.getInt(), source.getInt(), TopicFields.configWithLifetime(source, lifetimeBytes));
    }
}
