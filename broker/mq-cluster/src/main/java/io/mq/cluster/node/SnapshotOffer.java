package io.mq.cluster.node;

import io.mq.core.checkpoint.SnapshotPiece;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Describes a snapshot that is open for transfer: the id to use in read requests, and the snapshot's pieces. */
record SnapshotOffer(long snapshot, List<SnapshotPiece> pieces) {

    byte[] encoded() {
        return NodeRequest.bytes(out -> {
            out.writeLong(snapshot);
            out.writeInt(pieces.size());
            for (SnapshotPiece piece : pieces) {
                out.writeUTF(piece.name());
                out.writeLong(piece.bytes());
            }
        });
    }

    static SnapshotOffer decode(byte[] bytes) throws IOException {
        DataInput in = NodeRequest.input(bytes);
        long snapshot = in.readLong();
        List<SnapshotPiece> pieces = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            pieces.add(new SnapshotPiece(in.readUTF(), in.readLong()));
        }
        return new SnapshotOffer(snapshot, pieces);
    }
}
