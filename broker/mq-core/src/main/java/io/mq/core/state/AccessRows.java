package io.mq.core.state;

import io.mq.core.access.AccessEntry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of users, tokens and access rules. */
final class AccessRows extends StateTable<AccessEntry.Key, AccessEntry> {

    AccessRows() {
        super("access_entry", 4);
    }

    @Override
    void write(DataOutput out, AccessEntry.Key key, AccessEntry entry) throws IOException {
        out.writeByte(key.type().number());
        out.writeUTF(key.name());
        byte[] fields = entry.fieldBytes();
        out.writeInt(fields.length);
        out.write(fields);
    }

    @Override
    Map.Entry<AccessEntry.Key, AccessEntry> read(DataInput in, int version) throws IOException {
        AccessEntry.Key key = new AccessEntry.Key(AccessEntry.Type.of(in.readByte()), in.readUTF());
        byte[] fields = new byte[in.readInt()];
        in.readFully(fields);
        return Map.entry(key, AccessEntry.read(key, fields));
    }
}
