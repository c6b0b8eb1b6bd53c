package io.mq.core.journal;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A preallocated journal file, consisting of a header followed by blocks.
 *
 * <table>
 * <caption>Header (little-endian)</caption>
 * <tr><th>at</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>4</td><td>magic: 'M' 'Q' 'F' and the format version, 1</td></tr>
 * <tr><td>4</td><td>4</td><td>CRC32C of bytes 8 to 24</td></tr>
 * <tr><td>8</td><td>8</td><td>sequence: the number in the file's name</td></tr>
 * <tr><td>16</td><td>8</td><td>salt: a random number that changes whenever the file is reused</td></tr>
 * <tr><td>24</td><td></td><td>zeros up to byte 4096, where the first block starts</td></tr>
 * </table>
 *
 * <p>Recovery rule: a file is renamed to {@code .journal} only after its header has been fsynced, so an invalid header
 * always means corruption.
 *
 * <p>Not thread-safe.
 */
final class JournalFile implements Closeable {

    static final int HEADER_BYTES = 4096;

    private static final int MAGIC = 'M' | 'Q' << 8 | 'F' << 16 | 1 << 24;
    private static final int CHECKED_BYTES = 24;

    /**
     * The size of one write during preallocation. Linux caches a file in units (folios) as large as the writes that
     * created them, and each later write and fsync walks over all blocks of its folio.
     */
    private static final int ZEROS_BYTES = 64 << 10;

    private final Path path;
    private final DiskFile file;
    private final long sequence;
    private final long salt;
    private int capacity;

    /** The file position at which the next block is written. */
    private int position = HEADER_BYTES;

    private JournalFile(Path path, DiskFile file, long sequence, long salt, int capacity) {
        this.path = path;
        this.file = file;
        this.sequence = sequence;
        this.salt = salt;
        this.capacity = capacity;
    }

    /** Appends zeros until the file has the given size. */
    static void extend(DiskFile file, int bytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(Math.min(ZEROS_BYTES, bytes));
        for (long at = file.size(); at < bytes; at += zeros.limit()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
            file.writeFully(zeros, at);
        }
    }

    /** Writes and fsyncs a new header. The file must be preallocated, and must not have its final name yet. */
    static void format(DiskFile file, long sequence, long salt) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(0, MAGIC).putLong(8, sequence).putLong(16, salt);
        header.putInt(4, crcOf(header));
        file.writeFully(header, 0);
        file.force();
    }

    /**
     * Opens a file for writing, starting with the first block.
     *
     * @throws CorruptFileException if the header is invalid
     */
    static JournalFile open(Disk disk, Path path, long sequence) throws IOException {
        DiskFile file = disk.open(path);
        try {
            return new JournalFile(path, file, sequence, readSalt(file, path, sequence), (int) file.size());
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    static long readSalt(DiskFile file, Path path, long sequence) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(CHECKED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.readFully(header, 0);
        if (header.getInt(0) != MAGIC) {
            throw new CorruptFileException(
                    path, 0, "journal file magic: expected %08x, found %08x".formatted(MAGIC, header.getInt(0)));
        }
        if (header.getInt(4) != crcOf(header)) {
            throw new CorruptFileException(
                    path, 4, "journal file CRC: expected %08x, found %08x".formatted(header.getInt(4), crcOf(header)));
        }
        if (header.getLong(8) != sequence) {
            throw new CorruptFileException(
                    path, 8, "journal file sequence: expected %d, found %d".formatted(sequence, header.getLong(8)));
        }
        return header.getLong(16);
    }

    private static int crcOf(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.slice(8, CHECKED_BYTES - 8));
        return (int) crc.getValue();
    }

    Path path() {
        return path;
    }

    long sequence() {
        return sequence;
    }

    long salt() {
        return salt;
    }

    /** Returns whether the file has space for a block of this size plus the end marker. */
    boolean hasSpaceFor(int blockBytes) {
        return position + blockBytes + JournalBlock.HEADER_BYTES <= capacity;
    }

    /**
     * Enlarges an unused file, if it is too small for a block of this size and both markers.
     *
     * @return false if the disk is full
     */
    boolean tryFit(int blockBytes) throws IOException {
        int bytes = HEADER_BYTES + blockBytes + 2 * JournalBlock.HEADER_BYTES;
        if (bytes <= capacity) {
            return true;
        }
        try {
            extend(file, bytes);
        } catch (DiskFullException e) {
            file.truncate(capacity);
            return false;
        }
        file.force();
        capacity = bytes;
        return true;
    }

    /** Writes a block without fsyncing it. */
    void append(ByteBuffer block) throws IOException {
        int size = block.remaining();
        file.writeFully(block, position);
        position += size;
    }

    /** Writes a block that the next {@link #append} overwrites. */
    void writeAtEnd(ByteBuffer block) throws IOException {
        file.writeFully(block, position);
    }

    void force() throws IOException {
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
