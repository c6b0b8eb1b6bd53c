package io.mq.core.command.topic;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Topic;

/**
 * Creates or extends a topic's dead-letter topic. Afterwards, each partition of the topic has a
 * {@linkplain Topic#mirroring dead-letter partition} in the same shard.
 */
public record MirrorTopicCommand(int topicId, long now) implements Command<Topic> {

    @Override
    public CommandType type() {
        return CommandType.MIRROR_TOPIC;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(topicId).add(now);
    }

    public static MirrorTopicCommand unpack(Unpacker in) {
        return new MirrorTopicCommand(in.nextInt(), in.nextLong());
    }
}
