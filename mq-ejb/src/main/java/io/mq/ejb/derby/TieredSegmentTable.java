package io.mq.ejb.derby;

import io.mq.core.message.Place;
import io.mq.core.message.TieredSegment;
import io.mq.core.state.Logs;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores which segments are in the object store. */
final class TieredSegmentTable extends CheckpointTable<Place, TieredSegment> {

    TieredSegmentTable() {
        super(Logs.TIERED, 13, "tiered_segment", List.of("fields"), List.of("topic_id", "partition_no", "base_offset"));
    }

    @Override
    void putValue(Parameters parameters, TieredSegment segment) throws SQLException {
        parameters.add(segment.toBytes());
    }

    @Override
    void putKey(Parameters parameters, Place place) throws SQLException {
        parameters.add(place.log()).add(place.offset());
    }

    @Override
    Map.Entry<Place, TieredSegment> read(Columns columns) throws SQLException {
        TieredSegment segment = TieredSegment.fromBytes(columns.nextBytes());
        return Map.entry(segment.place(), segment);
    }
}
