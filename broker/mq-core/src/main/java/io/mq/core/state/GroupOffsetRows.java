package io.mq.core.state;

import io.mq.core.message.ModifiedUtf8;
import io.mq.core.message.PartitionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/** The checkpoint table of committed offsets. */
final class GroupOffsetRows extends StateTable<GroupOffset.Key, GroupOffset> {

    /** The first snapshot format version that stores metadata as UTF-8 with a four-byte length. */
    private static final int LONG_METADATA = 8;

    GroupOffsetRows() {
        super("group_offset");
    }

    @Override
    int versionFor(GroupOffset offset) {
        return ModifiedUtf8.sizeOf(offset.metadata()) > ModifiedUtf8.BYTES_MAX ? LONG_METADATA : since();
    }

    @Override
    void write(DataOutput out, GroupOffset.Key key, GroupOffset offset) throws IOException {
        write(out, key, offset, since());
    }

    @Override
    void write(DataOutput out, GroupOffset.Key key, GroupOffset offset, int version) throws IOException {
        out.writeUTF(key.group());
        LogRows.write(out, key.partition());
        out.writeLong(offset.offset());
        if (version < LONG_METADATA) {
            out.writeUTF(offset.metadata());
        } else {
            writeBytes(out, offset.metadata().getBytes(StandardCharsets.UTF_8));
        }
        out.writeLong(offset.committedAt().toEpochMilli());
    }

    @Override
    Map.Entry<GroupOffset.Key, GroupOffset> read(DataInput in, int version) throws IOException {
        String group = in.readUTF();
        PartitionId partition = LogRows.readPartition(in);
        long committed = in.readLong();
        String metadata = version < LONG_METADATA ? in.readUTF() : new String(readBytes(in), StandardCharsets.UTF_8);
        GroupOffset offset =
                new GroupOffset(group, partition, committed, metadata, Instant.ofEpochMilli(in.readLong()));
        return Map.entry(offset.key(), offset);
    }
}
