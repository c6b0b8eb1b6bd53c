package io.mq.core.storage.directory;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * A file that reserves disk space in case another program fills the disk. The node deletes files only after a
 * checkpoint, and writing a checkpoint itself needs free space.
 *
 * <p>One half is released when the disk is nearly full. The other program may take that space too, so the second half
 * is kept until a topic is deleted or trimmed, or retention can free as much. The content is never read, and
 * therefore never fsynced.
 *
 * <p>Not thread-safe.
 */
public final class ReserveFile {

    private static final Logger LOG = System.getLogger(ReserveFile.class.getName());

    /** Each half is enough for a checkpoint. */
    private static final long BYTES_MAX = 64 << 20;

    /** The file grows in steps that are too small to delay the journal or the other maintenance tasks. */
    private static final int STEP_BYTES = 1 << 20;

    private final Disk disk;
    private final Path file;
    private final long freeBytesMin;
    private final long targetBytes;

    private int previousTopics;
    private boolean wasTrimmed;
    private boolean isRaftLogStopped;

    public ReserveFile(DataDirectory directory, long freeBytesMin) {
        this.disk = directory.disk();
        this.file = directory.reserve();
        this.freeBytesMin = freeBytesMin;
        // Stay well below the minimum, so that released space does not let publishing resume and use it up.
        this.targetBytes = Math.min(BYTES_MAX, freeBytesMin / 4) / STEP_BYTES * STEP_BYTES;
    }

    /**
     * Sets the file's size after recovery. A start on a full disk has deleted the file, and {@link #adjust} would not
     * grow it there. So a part is taken back now, for the next start.
     */
    public void recovered() throws IOException {
        if (disk.exists(file) && disk.size(file) > targetBytes) {
            disk.delete(file);
        }
        long usableBytes = disk.usableBytes(file.getParent());
        if (disk.exists(file) || usableBytes > freeBytesMin + targetBytes) {
            return;
        }
        try {
            for (long size = 0; size + STEP_BYTES <= Math.min(targetBytes / 4, usableBytes / 3); size += STEP_BYTES) {
                grow(size);
            }
        } catch (DiskFullException e) {
            LOG.log(Level.WARNING, "Another program has taken the space for {0}", file);
        }
    }

    /**
     * Grows or shrinks the file according to the free space. Must be called several times per second.
     *
     * @param topics the current number of topics
     * @return whether space was released, so that a failed checkpoint is worth retrying
     */
    public boolean adjust(int topics) throws IOException {
        if (targetBytes == 0) {
            return false;
        }
        long keptBytes = topics < previousTopics || wasTrimmed ? 0 : targetBytes / (isRaftLogStopped ? 4 : 2);
        previousTopics = topics;
        wasTrimmed = false;
        isRaftLogStopped = false;
        long usableBytes = disk.usableBytes(file.getParent());
        long size = disk.exists(file) ? disk.size(file) : 0;
        if (usableBytes < targetBytes / 2 && size > keptBytes) {
            try (DiskFile out = disk.open(file)) {
                out.truncate(keptBytes);
            }
            LOG.log(
                    Level.WARNING,
                    "The disk is full, so {0} bytes of {1} were released for checkpoints",
                    size - keptBytes,
                    file);
            return true;
        }
        if (size < targetBytes && usableBytes > freeBytesMin + targetBytes) {
            grow(size);
        }
        return false;
    }

    /** Lets the next {@link #adjust} release the second half. */
    public void topicTrimmed() {
        wasTrimmed = true;
    }

    /** Lets the next {@link #adjust} release a third quarter, because no deletion is possible without the Raft log. */
    public void raftLogStopped() {
        isRaftLogStopped = true;
    }

    /** Releases the second half for retention too, if the checkpoint would free at least as much. */
    public void awaitingDeletion(long bytes) {
        wasTrimmed |= bytes >= targetBytes / 2;
    }

    private void grow(long size) throws IOException {
        // Zeros or repeated blocks would take no space on a file system that compresses or deduplicates.
        ByteBuffer noise = ByteBuffer.allocate((int) Math.min(STEP_BYTES, targetBytes - size));
        SplittableRandom random = new SplittableRandom(size);
        // Random.nextBytes stores each byte separately, which is slow while the node starts.
        while (noise.remaining() >= Long.BYTES) {
            noise.putLong(random.nextLong());
        }
        try (DiskFile out = disk.exists(file) ? disk.open(file) : disk.create(file)) {
            out.writeFully(noise.rewind(), size);
        }
    }
}
