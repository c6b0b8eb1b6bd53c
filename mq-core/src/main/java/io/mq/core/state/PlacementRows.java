package io.mq.core.state;

import io.mq.core.message.Placement;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;

/** Placements by the id of their topic. */
final class PlacementRows extends StateTable<Integer, Placement> {

    PlacementRows() {
        super("topic_placement", 6);
    }

    @Override
    void write(DataOutput out, Integer topicId, Placement placement) throws IOException {
        out.writeInt(topicId);
        writeBytes(out, placement.toBytes());
    }

    @Override
    Map.Entry<Integer, Placement> read(DataInput in, int version) throws IOException {
        return Map.entry(in.readInt(), Placement.fromBytes(readBytes(in)));
    }
}
