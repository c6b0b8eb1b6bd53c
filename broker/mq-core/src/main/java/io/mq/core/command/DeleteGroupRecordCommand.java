package io.mq.core.command;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Deletes a consumer group's catalog entry (its {@code GroupRecord}) but keeps its offsets. Does nothing if settings
 * have been configured for the group. Returns whether the entry was deleted.
 *
 * @param createdAt the creation time of the record to delete, so that a newer group with the same name is not deleted
 *     by mistake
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
