package io.mq.core.command.encryption;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.MetadataCost;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.topic.TopicKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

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
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(), MetadataCost.NONE, QueueGrowth.NONE, Reserve.IF_SMALL, OptionalLong.of(key.masterKeyId()));
    }

    @Override
    public void pack(Packer out) {
        out.addInt32(key.topicId()).addInt64(key.id()).addInt64(key.masterKeyId());
        out.addInt32(key.wrapped().remaining()).addRaw(key.wrapped());
    }

    public static AddTopicKeyCommand read(ByteBuffer source) {
        int topicId = source.getInt();
        long id = source.getLong();
        long masterKeyId = source.getLong();
        byte[] wrapped = new byte[source.getInt()];
        source.get(wrapped);
        return new AddTopicKeyCommand(new TopicKey(topicId, id, masterKeyId, wrapped));
    }
}
