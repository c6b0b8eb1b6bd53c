package io.mq.ejb.derby;

import io.mq.core.message.GroupSettings;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.state.GroupRecords;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores each consumer group's serialized settings. */
final class GroupSettingsTable extends CheckpointTable<String, GroupSettings> {
    private static final int SINCE = 11;

    GroupSettingsTable() {
        super(GroupRecords.SETTINGS, SINCE, "group_settings", List.of("settings"), List.of("group_name"));
    }

    @Override
    void putValue(Parameters parameters, GroupSettings settings) throws SQLException {
        parameters.add(Packer.pack(settings::pack).array());
    }

    @Override
    void putKey(Parameters parameters, String group) throws SQLException {
        parameters.add(group);
    }

    @Override
    Map.Entry<String, GroupSettings> read(Columns columns) throws SQLException {
        GroupSettings settings = GroupSettings.unpack(new Unpacker(ByteBuffer.wrap(columns.nextBytes())));
        return Map.entry(columns.nextText(), settings);
    }
}
