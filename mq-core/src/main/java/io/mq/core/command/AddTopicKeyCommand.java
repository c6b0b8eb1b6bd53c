package io.mq.core.command;

import io.mq.core.message.TopicKey;
import java.nio.ByteBuffer;

/**
 * Adds a topic's wrapped encryption key to a shard. If the shard already has the key, the command replaces the stored
 * wrapped bytes. Returns whether the shard already had the key.
 */
public record AddTopicKeyCommand(TopicKey key) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.ADD_TOPIC_KEY;
    }

    @Override
    public int sizeInBytes() {
        return 4 + 8 + 8 + 4 + key.wrapped().remaining();
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putInt(key.topicId()).putLong(key.id()).putLong(key.masterKeyId());
        target.putInt(key.wrapped().remaining()).put(key.wrapped());
    }

    static AddTopicKeyCommand read(ByteBuffer source) {
        int topicId = source.getInt();
        long id = source.getLong();
        long masterKeyId = source.getLong();
        byte[] wrapped = new byte[source.getInt()];
        source.get(wrapped);
        return new AddTopicKeyCommand(new TopicKey(topicId, id, masterKeyId, wrapped));
    }
}
