package io.mq.core.state;

import io.mq.core.message.Place;
import io.mq.core.message.TieredSegment;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** The checkpoint table of the segments in the object store, by partition and base offset. */
final class TieredSegmentRows extends StateTable<Place, TieredSegment> {

    TieredSegmentRows() {
        super("tiered_segment", 9);
    }

    @Override
    void write(DataOutput out, Place place, TieredSegment segment) throws IOException {
        writeBytes(out, segment.toBytes());
    }

    @Override
    Map.Entry<Place, TieredSegment> read(DataInput in, int version) throws IOException {
        TieredSegment segment = TieredSegment.fromBytes(readBytes(in));
        return Map.entry(segment.place(), segment);
    }
}
