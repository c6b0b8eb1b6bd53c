package io.mq.core.command;

import io.mq.core.message.TopicKey;
import java.nio.ByteBuffer;

/**
 * Stores a topic's encryption key in a shard, wrapped (encrypted) by a master key. An existing key with the same id is
 * replaced, which is how keys are rewrapped with a new master key. Returns whether the key already existed.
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
