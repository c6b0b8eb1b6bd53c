package io.mq.core.command;

import java.nio.ByteBuffer;

/** Deletes a consumer group and all its committed offsets. Returns whether the group had any offsets. */
public record DeleteGroupCommand(String group) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_GROUP;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(group);
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group);
    }

    static DeleteGroupCommand read(ByteBuffer source) {
        return new DeleteGroupCommand(Fields.text(source));
    }
}
