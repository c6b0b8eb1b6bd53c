package io.mq.core.state;

import io.mq.core.message.GroupSettings;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** The checkpoint table of consumer group settings, by group name. */
final class GroupSettingsRows extends StateTable<String, GroupSettings> {
    GroupSettingsRows() {
        super("group_settings", 7);
    }

    @Override
    void write(DataOutput out, String group, GroupSettings settings) throws IOException {
        out.writeUTF(group);
        writeBytes(out, Packer.pack(settings::pack).array());
    }

    @Override
    Map.Entry<String, GroupSettings> read(DataInput in, int version) throws IOException {
        return Map.entry(in.readUTF(), GroupSettings.unpack(new Unpacker(ByteBuffer.wrap(readBytes(in)))));
    }
}
