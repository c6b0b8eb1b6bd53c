package io.mq.ejb.derby;

import io.mq.core.message.GroupRecord;
import io.mq.core.state.GroupRecords;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Stores each consumer group's kind and creation time. */
final class GroupRecordTable extends CheckpointTable<String, GroupRecord> {

    private static final int SINCE = 10;

    GroupRecordTable() {
        super(GroupRecords.GROUPS, SINCE, "consumer_group", List.of("kind", "created_at_ms"), List.of("group_name"));
    }

    @Override
    void putValue(Parameters parameters, GroupRecord group) throws SQLException {
        parameters.add(group.kind().name()).add(group.createdAt());
    }

    @Override
    void putKey(Parameters parameters, String name) throws SQLException {
        parameters.add(name);
    }

    @Override
    Map.Entry<String, GroupRecord> read(Columns columns) throws SQLException {
        GroupRecord.Kind kind = GroupRecord.Kind.valueOf(columns.nextText());
        Instant createdAt = columns.nextTime();
        String name = columns.nextText();
        return Map.entry(name, new GroupRecord(name, kind, createdAt));
    }
}
