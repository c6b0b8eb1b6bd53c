package io.mq.core.checkpoint;

import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Transfers a snapshot from one replica to another in the same process. */
public final class RaftSnapshotTransfer {

    private static final int BYTES_MAX = 8 << 10;

    private RaftSnapshotTransfer() {}

    /** Fetches the missing bytes in chunks of random size. */
    public static IncomingRaftSnapshot fetch(OutgoingSnapshot sent, ShardDirectory receiver, RandomGenerator random)
            throws IOException {
        return fetch(sent, IncomingRaftSnapshot.begin(receiver, sent.pieces(), Map.of()), random);
    }

    /** Fetches the state image, and counts the receiver's own segments as received. */
    public static IncomingRaftSnapshot beginReusing(OutgoingSnapshot sent, ShardDataFixture receiver)
            throws IOException {
        IncomingRaftSnapshot.Sender sender = (piece, offset, bytesMax) -> {
            ByteBuffer bytes = ByteBuffer.allocate(bytesMax);
            sent.read(piece, offset, bytes);
            return bytes.flip();
        };
        IncomingRaftSnapshot received = IncomingRaftSnapshot.begin(receiver.directory(), sent.pieces(), Map.of());
        received.append(0, sender.read(0, 0, (int) sent.image().bytes()));
        received.reuse(receiver.data().state(), sender, new HashMap<>());
        return received;
    }

    public static IncomingRaftSnapshot fetch(
            OutgoingSnapshot sent, IncomingRaftSnapshot received, RandomGenerator random) throws IOException {
        for (int piece = 0; piece < sent.pieces().size(); piece++) {
            long at = received.receivedBytes(piece);
            // A simulated disk copies the whole file at each write, so large files use large chunks.
            int bytesMax = (int) Math.max(BYTES_MAX, sent.pieces().get(piece).bytes() / 8);
            while (at < sent.pieces().get(piece).bytes()) {
                ByteBuffer bytes = ByteBuffer.allocate(1 + random.nextInt(bytesMax));
                sent.read(piece, at, bytes);
                received.append(piece, bytes.flip());
                at = received.receivedBytes(piece);
            }
        }
        return received;
    }
}
