package io.mq.cluster.shard;

import io.mq.cluster.peer.NodeRequest;
import io.mq.core.checkpoint.DamagedOffsets;
import io.mq.core.checkpoint.SnapshotPiece;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes a snapshot that is open for transfer: the id to use in read requests, and the snapshot's pieces.
 *
 * @param damaged the pieces that the sender could not repair, each with the ranges for which it still seeks a copy
 */
public record RaftSnapshotOffer(long snapshot, List<SnapshotPiece> pieces, Map<String, List<DamagedOffsets>> damaged) {

    public byte[] encoded() {
        return NodeRequest.bytes(out -> {
            out.writeLong(snapshot);
            out.writeInt(pieces.size());
            for (SnapshotPiece piece : pieces) {
                out.writeUTF(piece.name());
                out.writeLong(piece.bytes());
            }
            out.writeInt(damaged.size());
            for (Map.Entry<String, List<DamagedOffsets>> piece : damaged.entrySet()) {
                out.writeUTF(piece.getKey());
                out.writeInt(piece.getValue().size());
                for (DamagedOffsets range : piece.getValue()) {
                    out.writeLong(range.from());
                    out.writeLong(range.toExclusive());
                }
            }
        });
    }

    public static RaftSnapshotOffer decode(byte[] bytes) throws IOException {
        DataInputStream in = NodeRequest.input(bytes);
        long snapshot = in.readLong();
        List<SnapshotPiece> pieces = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            pieces.add(new SnapshotPiece(in.readUTF(), in.readLong()));
        }
        Map<String, List<DamagedOffsets>> damaged = new HashMap<>();
        for (int i = in.readInt(); i > 0; i--) {
            List<DamagedOffsets> ranges = new ArrayList<>();
            damaged.put(in.readUTF(), ranges);
            for (int j = in.readInt(); j > 0; j--) {
                ranges.add(new DamagedOffsets(in.readLong(), in.readLong()));
            }
        }
        return new RaftSnapshotOffer(snapshot, pieces, damaged);
    }
}
