package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Topic;
import io.mq.core.message.Unpacker;

/**
 * Creates or extends a topic's dead-letter topic. Afterwards, each partition of the topic has a
 * {@linkplain Topic#mirroring dead-letter partition} in the same shard.
 */
public record MirrorTopicCommand(int topicId, long now) implements PackedCommand<Topic> {

    @Override
    public CommandType type() {
        return CommandType.MIRROR_TOPIC;
    }

    @Override
    public void pack(Packer out) {
        out.add(topicId).add(now);
    }

    static MirrorTopicCommand unpack(Unpacker in) {
        return new MirrorTopicCommand(in.nextInt(), in.nextLong());
    }
}
