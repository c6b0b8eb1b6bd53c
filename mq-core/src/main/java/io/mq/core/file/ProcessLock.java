package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * An exclusive file lock that works both between processes and within this JVM.
 *
 * <p>POSIX releases a process's lock as soon as the process closes any descriptor of the file. So this JVM must never
 * open a locked file a second time, not even to test the lock. Instead, each held lock is recorded in a system
 * property. Unlike a static field, the property is also visible to other deployments in the same application server.
 */
final class ProcessLock implements Closeable {

    private static final String HELD = "io.mq.lock.";

    private final String property;
    private final FileChannel channel;

    private ProcessLock(String property, FileChannel channel) {
        this.property = property;
        this.channel = channel;
    }

    /** Tries to lock a file. Returns empty if the file is already locked. */
    static Optional<Closeable> tryTake(Path file) throws IOException {
        String property = HELD + identity(file);
        if (System.getProperties().putIfAbsent(property, file.toString()) != null) {
            return Optional.empty();
        }
        ProcessLock taken = null;
        try {
            taken = take(property, file);
            return Optional.ofNullable(taken);
        } finally {
            if (taken == null) {
                System.clearProperty(property);
            }
        }
    }

    private static ProcessLock take(String property, Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock();
        if (lock == null) {
            channel.close();
            return null;
        }
        return new ProcessLock(property, channel);
    }

    /** Creates the file if necessary, and returns a key that is the same for all paths to the file. */
    private static String identity(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException e) {
            // Expected: the lock file remains from an earlier start.
        }
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath().toString() : key.toString();
    }

    @Override
    public synchronized void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            System.clearProperty(property);
        }
    }
}
