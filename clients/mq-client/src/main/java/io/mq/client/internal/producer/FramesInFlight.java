package io.mq.client.internal.producer;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the publish frames that await a result, and how much of the server's flow control window they use. A frame
 * carries one batch.
 *
 * <p>Confined to the event loop.
 */
final class FramesInFlight {

    record Frame(PartitionSender sender, PendingBatch batch) {}

    private final Map<Long, Frame> frames = new HashMap<>();
    private long windowBytes;
    private long bytes;
    private long nextId;

    void setWindow(long bytesMax) {
        windowBytes = bytesMax;
    }

    /** Returns whether the batch fits into the window. A batch of any size fits if nothing is in flight. */
    boolean fitsInWindow(PendingBatch batch) {
        return bytes == 0 || bytes + batch.records().sizeInBytes() <= windowBytes;
    }

    /** Registers a batch as in flight, and returns a new, unique frame id. */
    long add(PartitionSender sender, PendingBatch batch) {
        long id = nextId++;
        frames.put(id, new Frame(sender, batch));
        bytes += batch.records().sizeInBytes();
        return id;
    }

    /** Removes and returns the frame with this id, or returns null if it is not in flight. */
    Frame remove(long id) {
        Frame frame = frames.remove(id);
        if (frame != null) {
            bytes -= frame.batch().records().sizeInBytes();
        }
        return frame;
    }

    void clear() {
        frames.clear();
        bytes = 0;
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }
}
