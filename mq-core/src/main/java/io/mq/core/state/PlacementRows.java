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
        byte[] bytes = placement.toBytes();
        out.writeInt(topicId);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Override
    Map.Entry<Integer, Placement> read(DataInput in, int version) throws IOException {
        int topicId = in.readInt();
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Map.entry(topicId, Placement.fromBytes(bytes));
    }
}
