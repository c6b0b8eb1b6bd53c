package io.mq.core.state;

import io.mq.core.message.GroupRecord;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/** The checkpoint table of consumer groups, by name. */
final class GroupRecordRows extends StateTable<String, GroupRecord> {

    GroupRecordRows() {
        super("consumer_group", 6);
    }

    @Override
    void write(DataOutput out, String name, GroupRecord group) throws IOException {
        out.writeUTF(name);
        out.writeUTF(group.kind().name());
        out.writeLong(group.createdAt().toEpochMilli());
    }

    @Override
    Map.Entry<String, GroupRecord> read(DataInput in, int version) throws IOException {
        GroupRecord group = new GroupRecord(
                in.readUTF(), GroupRecord.Kind.valueOf(in.readUTF()), Instant.ofEpochMilli(in.readLong()));
        return Map.entry(group.name(), group);
    }
}
