package io.mq.ejb.derby;

import io.mq.core.message.PartitionId;
import io.mq.core.state.Logs;
import io.mq.core.storage.LogState;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores each partition's offset range and the size of its active segment. */
final class PartitionLogTable extends CheckpointTable<PartitionId, LogState> {

    PartitionLogTable() {
        super(
                Logs.LOGS,
                "partition_log",
                List.of("start_offset", "end_offset", "active_base", "active_bytes", "max_time_ms"),
                List.of("topic_id", "partition_no"));
    }

    @Override
    void putValue(Parameters parameters, LogState log) throws SQLException {
        parameters
                .add(log.start())
                .add(log.end())
                .add(log.activeBase())
                .add(log.activeBytes())
                .add(log.maxTimeMillis());
    }

    @Override
    void putKey(Parameters parameters, PartitionId partition) throws SQLException {
        parameters.add(partition);
    }

    @Override
    Map.Entry<PartitionId, LogState> read(Columns columns) throws SQLException {
        LogState log = new LogState(
                columns.nextLong(), columns.nextLong(), columns.nextLong(), columns.nextInt(), columns.nextLong());
        return Map.entry(columns.nextPartition(), log);
    }
}
