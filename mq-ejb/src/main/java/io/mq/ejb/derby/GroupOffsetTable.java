package io.mq.ejb.derby;

import io.mq.core.message.PartitionId;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.GroupOffsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Stores each consumer group's committed offset per partition. */
final class GroupOffsetTable extends CheckpointTable<GroupOffset.Key, GroupOffset> {

    GroupOffsetTable() {
        super(
                GroupOffsets.OFFSETS,
                "group_offset",
                List.of("committed_offset", "metadata", "committed_at_ms"),
                List.of("group_name", "topic_id", "partition_no"));
    }

    @Override
    void putValue(Parameters parameters, GroupOffset offset) throws SQLException {
        parameters.add(offset.offset()).add(offset.metadata()).add(offset.committedAt());
    }

    @Override
    void putKey(Parameters parameters, GroupOffset.Key key) throws SQLException {
        parameters.add(key.group()).add(key.partition());
    }

    @Override
    Map.Entry<GroupOffset.Key, GroupOffset> read(Columns columns) throws SQLException {
        long committed = columns.nextLong();
        String metadata = columns.nextText();
        Instant committedAt = columns.nextTime();
        String group = columns.nextText();
        PartitionId partition = columns.nextPartition();
        GroupOffset offset = new GroupOffset(group, partition, committed, metadata, committedAt);
        return Map.entry(offset.key(), offset);
    }
}
