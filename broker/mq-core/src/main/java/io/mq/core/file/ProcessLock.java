package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * An exclusive file lock that works both between processes and within this JVM.
 *
 * <p>POSIX releases a process's lock as soon as the process closes any descriptor of the file. So this JVM must never
 * open a locked file a second time, not even to test the lock.
 *
 * <p>Before it opens the file, this class therefore takes a guard: a shared lock on one byte of the parent directory,
 * chosen by the hash of the file name. A shared lock does not exclude other processes, but the JDK refuses overlapping
 * locks within a JVM. Unlike a static field, the guard also excludes other deployments in the same server.
 */
final class ProcessLock implements Closeable {

    private final FileChannel guard;

    /** Null until the guard is locked. */
    private FileChannel channel;

    private ProcessLock(FileChannel guard) {
        this.guard = guard;
    }

    /** Tries to lock a file, and creates it if necessary. Returns empty if the file is already locked. */
    static Optional<Closeable> tryTake(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException e) {
            // Expected: the lock file remains from an earlier start.
        }
        Path real = file.toRealPath();
        ProcessLock lock = new ProcessLock(FileChannel.open(real.getParent(), StandardOpenOption.READ));
        boolean isTaken = false;
        try {
            isTaken = lock.tryLock(real);
            return isTaken ? Optional.of(lock) : Optional.empty();
        } finally {
            if (!isTaken) {
                lock.close();
            }
        }
    }

    private synchronized boolean tryLock(Path file) throws IOException {
        try {
            guard.lock(Integer.toUnsignedLong(file.getFileName().hashCode()), 1, true);
        } catch (OverlappingFileLockException e) {
            return false;
        }
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        return channel.tryLock() != null;
    }

    @Override
    public synchronized void close() throws IOException {
        try (guard) {
            if (channel != null) {
                channel.close();
            }
        }
    }
}
