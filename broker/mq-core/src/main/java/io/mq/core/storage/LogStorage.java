package io.mq.core.storage;

import io.mq.core.file.DirectWriter;
import io.mq.core.file.Disk;
import io.mq.core.storage.cache.SegmentCache;
import io.mq.core.storage.cache.TailCache;
import io.mq.core.storage.segment.OpenFiles;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The resources that partition logs share. Only the state machine thread may use the writers and the tail cache.
 *
 * @param writeBuffer the buffer in which small batches are combined into one write
 * @param tails the cache of the newest batches
 * @param cache the cache of tiered segments; holds null if the node has no object store
 */
public record LogStorage(
        OpenFiles files,
        ByteBuffer writeBuffer,
        DirectWriter direct,
        TailCache tails,
        AtomicReference<SegmentCache> cache,
        DamagedSegments damaged) {

    /** The size of the write buffer. At this size, the system call costs little compared with copying the data. */
    private static final int WRITE_BUFFER_BYTES = 256 << 10;

    /** Enough to remember the file positions of 200,000 small batches. */
    private static final int POSITIONS_BYTES_MAX = 2 << 20;

    /** @param tailBytesMax the capacity of the in-memory cache of the newest batches */
    public static LogStorage on(Disk disk, int openFilesMax, long tailBytesMax) {
        return new LogStorage(
                new OpenFiles(disk, openFilesMax, Math.min(POSITIONS_BYTES_MAX, tailBytesMax / 2)),
                ByteBuffer.allocateDirect(WRITE_BUFFER_BYTES),
                new DirectWriter(),
                new TailCache(tailBytesMax),
                new AtomicReference<>(),
                new DamagedSegments());
    }

    Disk disk() {
        return files.disk();
    }
}
