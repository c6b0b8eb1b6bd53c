package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An open file that is read and written at explicit positions. There is no shared file pointer, so readers and the
 * writer do not interfere with each other.
 *
 * <h2>Durability</h2>
 * Written bytes survive a process crash. They survive a power failure only after {@link #force()} has returned.
 *
 * <h2>Threads</h2>
 * Any number of threads may read while one thread writes. Never interrupt a thread that is inside a call, because the
 * JDK would then close the file for all threads.
 *
 * <h2>Failure</h2>
 * After a failed {@link #write} or {@link #force()}, the state of all data written since the last successful fsync is
 * unknown. Callers must not retry a failed fsync.
 */
public interface DiskFile extends Closeable {

    int PAGE_BYTES = 4 << 10;

    /**
     * Reads up to {@code target.remaining()} bytes.
     *
     * @return the number of bytes read, possibly fewer than requested, or -1 at the end of the file
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes up to {@code source.remaining()} bytes; like the system call, it may write fewer.
     *
     * @return the number of bytes written
     */
    int write(ByteBuffer source, long position) throws IOException;

    /** Fsyncs the file, which makes its content and its length durable. */
    void force() throws IOException;

    void truncate(long size) throws IOException;

    long size() throws IOException;

    /**
     * Opens this file a second time, for the aligned writes of a {@link DirectWriter}. This handle's {@link #force} covers
     * them too. Returns empty if direct I/O is not possible.
     */
    default Optional<DiskFile> openDirect() {
        return Optional.empty();
    }

    /** Returns the alignment that direct I/O needs for positions and lengths. It divides {@link #PAGE_BYTES}. */
    default int blockBytes() {
        return PAGE_BYTES;
    }

    /** Writes all of {@code source}, looping on short writes. */
    default void writeFully(ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += write(source, at);
        }
    }

    /**
     * Reads until {@code target} is full or the file ends.
     *
     * @return the number of bytes read
     */
    default int readFully(ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int n = read(target, position + total);
            if (n < 0) {
                break;
            }
            total += n;
        }
        return total;
    }
}
