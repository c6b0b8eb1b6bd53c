package io.mq.core.command;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Forgets the record of a consumer group, and none of its offsets; answers whether it was there.
 *
 * @param createdAt of the record that is meant: a later group of the same name keeps its own
 */
public record DeleteGroupRecordCommand(String group, Instant createdAt) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_GROUP_RECORD;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(group) + Fields.TIME_BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group);
        Fields.put(target, createdAt);
    }

    static DeleteGroupRecordCommand read(ByteBuffer source) {
        return new DeleteGroupRecordCommand(Fields.text(source), Fields.time(source));
    }
}
