package io.mq.core.checkpoint;

import io.mq.core.storage.ShardDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/** Transfers a snapshot from one replica to another in the same process. */
public final class SnapshotTransfer {

    private static final int BYTES_MAX = 8 << 10;

    private SnapshotTransfer() {}

    /** Fetches the missing bytes in chunks of random size. */
    public static IncomingSnapshot fetch(OutgoingSnapshot sent, ShardDirectory receiver, RandomGenerator random)
            throws IOException {
        IncomingSnapshot received = IncomingSnapshot.begin(receiver, sent.pieces());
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
