package io.mq.cluster.ratis;

import io.mq.core.config.LimitSettings;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.SizeInBytes;

/**
 * Configures every Ratis limit on the size of a log entry.
 *
 * <p>This node must accept entries that are larger than its own settings allow, because they may come from another node
 * or already be on disk. Most Ratis limits cost no memory, so they are set to fit the largest message that any mq
 * configuration permits. The exception is the limit for entries in segment files. It is kept lower, because Ratis
 * allocates a buffer of that size for each log. Entries above it are stored in {@link LargeEntries}.
 */
final class EntryLimits {

    /** A generous allowance for the framing of a message in a log entry, or of an entry in a Ratis request. */
    private static final int OVERHEAD_BYTES = 1 << 20;

    /** The size of the largest entry that any node may propose. */
    static final int ENTRY_BYTES_MAX = Math.toIntExact(LimitSettings.MESSAGE_BYTES_LARGEST) + OVERHEAD_BYTES;

    /** The minimum size of Ratis's write and send buffers, so that small entries are batched efficiently. */
    private static final int FILE_ENTRY_BYTES_MIN = 4 << 20;

    /**
     * Caps the entry size for which Ratis allocates its buffers, unless the segment files already hold a larger entry.
     */
    private static final int FILE_ENTRY_BYTES_MAX = 16 << 20;

    /** The number of bytes that a Ratis segment file adds to each entry, for its length and checksum. */
    private static final int FRAME_BYTES = 8;

    private EntryLimits() {}

    /**
     * @param permitted the size in bytes of the largest entry that this node's settings allow
     * @param stored the size in bytes of the largest entry in the existing segment files
     */
    static void set(RaftProperties properties, int permitted, int stored) {
        int fileEntry = Math.max(
                Math.max(FILE_ENTRY_BYTES_MIN, stored), Math.min(permitted, FILE_ENTRY_BYTES_MAX) + OVERHEAD_BYTES);
        // These two limits cost memory: Ratis allocates a write buffer of this size for each log, and buffers the same
        // amount for each follower.
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(fileEntry));
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(fileEntry + FRAME_BYTES));
        // The remaining limits are only thresholds and allocate no memory.
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX + OVERHEAD_BYTES));
        // Ratis holds the log's lock while it waits for space in the write queue, so a hung disk would block all
        // readers
        // of the log. The limits on a leader's pending requests and a follower's unfinished appends bound the queue.
        Log.setQueueByteLimit(properties, SizeInBytes.valueOf(Integer.MAX_VALUE));
        Log.setQueueElementLimit(properties, Integer.MAX_VALUE);
    }

    /** Returns the size of the largest proposal that fits into a Ratis segment file. */
    static int inlineBytesMax(RaftProperties properties) {
        return Log.Appender.bufferByteLimit(properties).getSizeInt() - OVERHEAD_BYTES;
    }
}
