package io.mq.core.command;

import io.mq.core.message.Topic;
import java.nio.ByteBuffer;

/** Deletes a topic with its messages and committed offsets. Returns the deleted topic. */
public record DeleteTopicCommand(int topicId) implements Command<Topic> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_TOPIC;
    }

    @Override
    public int sizeInBytes() {
        return 4;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putInt(topicId);
    }

    static DeleteTopicCommand read(ByteBuffer source) {
        return new DeleteTopicCommand(source.getInt());
    }
}
