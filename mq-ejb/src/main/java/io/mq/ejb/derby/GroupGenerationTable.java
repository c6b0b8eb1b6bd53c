package io.mq.ejb.derby;

import io.mq.core.state.Generations;
import io.mq.core.state.GroupOffset;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores each consumer group's latest assignment generation per partition. */
final class GroupGenerationTable extends CheckpointTable<GroupOffset.Key, Long> {

    private static final int SINCE = 9;

    GroupGenerationTable() {
        super(
                Generations.LATEST,
                SINCE,
                "group_generation",
                List.of("generation"),
                List.of("group_name", "topic_id", "partition_no"));
    }

    @Override
    void putValue(Parameters parameters, Long generation) throws SQLException {
        parameters.add((long) generation);
    }

    @Override
    void putKey(Parameters parameters, GroupOffset.Key key) throws SQLException {
        parameters.add(key.group()).add(key.partition());
    }

    @Override
    Map.Entry<GroupOffset.Key, Long> read(Columns columns) throws SQLException {
        long generation = columns.nextLong();
        return Map.entry(new GroupOffset.Key(columns.nextText(), columns.nextPartition()), generation);
    }
}
