package io.mq.ejb.derby;

import io.mq.core.message.Placement;
import io.mq.core.state.Placements;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

final class PlacementTable extends CheckpointTable<Integer, Placement> {

    private static final int SINCE = 10;

    PlacementTable() {
        super(Placements.BY_TOPIC, SINCE, "topic_placement", List.of("parts"), List.of("topic_id"));
    }

    @Override
    void putValue(Parameters parameters, Placement placement) throws SQLException {
        parameters.add(placement.toBytes());
    }

    @Override
    void putKey(Parameters parameters, Integer topicId) throws SQLException {
        parameters.add((int) topicId);
    }

    @Override
    Map.Entry<Integer, Placement> read(Columns columns) throws SQLException {
        Placement placement = Placement.fromBytes(columns.nextBytes());
        return Map.entry(columns.nextInt(), placement);
    }
}
