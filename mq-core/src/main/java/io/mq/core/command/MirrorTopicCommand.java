package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Topic;
import io.mq.core.message.Unpacker;

/** Creates a topic's dead-letter topic, or widens it, so that it is {@linkplain Topic#mirroring mirroring} the topic. */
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
