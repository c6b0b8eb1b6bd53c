package io.mq.core.command;

import io.mq.core.message.GroupRecord;
import java.nio.ByteBuffer;

/**
 * Creates or replaces a consumer group's catalog entry. Does nothing if settings have been configured for the group.
 * Returns whether the entry is new.
 */
public record PutGroupRecordCommand(GroupRecord group) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.PUT_GROUP_RECORD;
    }

    @Override
    public int sizeInBytes() {
        return Fields.sizeOf(group.name()) + Fields.sizeOf(group.kind().name()) + Fields.TIME_BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, group.name());
        Fields.put(target, group.kind().name());
        Fields.put(target, group.createdAt());
    }

    static PutGroupRecordCommand read(ByteBuffer source) {
        return new PutGroupRecordCommand(new GroupRecord(
                Fields.text(source), GroupRecord.Kind.valueOf(Fields.text(source)), Fields.time(source)));
    }
}
