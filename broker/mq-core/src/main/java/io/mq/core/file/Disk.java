package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The file system operations that mq uses. Production code uses {@link NioDisk}. Tests use a simulated disk that tears
 * writes, loses data that was not fsynced, flips bits and fills up.
 *
 * <h2>Durability</h2>
 * Creating, renaming or deleting a file is durable only after {@link #forceDirectory} has returned for the parent
 * directory.
 *
 * <h2>Threads</h2>
 * Thread-safe.
 *
 * <h2>Failure</h2>
 * A full disk causes a {@link DiskFullException}. Any other failure causes the JDK's usual {@link IOException}.
 */
public interface Disk {

    /** Opens an existing file for reading and writing. Throws {@link NoSuchFileException} if the file is missing. */
    DiskFile open(Path file) throws IOException;

    /** Like {@link #open}, but needs no write permission. */
    default DiskFile openReadOnly(Path file) throws IOException {
        return open(file);
    }

    /** Returns the attributes of a path, or empty if it does not exist. Fails if the path is inaccessible. */
    Optional<FileStatus> status(Path path) throws IOException;

    /** Resolves the symbolic links in the existing part of an absolute path. */
    Path realPath(Path path) throws IOException;

    /** Creates {@code target} as a hard link to {@code source}. Fails if the target already exists. */
    void link(Path source, Path target) throws IOException;

    /** Creates and opens an empty file. Fails if the file already exists. */
    DiskFile create(Path file) throws IOException;

    boolean exists(Path path) throws IOException;

    /** Returns the size of a file in bytes, without opening the file. */
    long size(Path file) throws IOException;

    /** Returns the sorted entries of a directory, or an empty list if the directory does not exist. */
    List<Path> list(Path directory) throws IOException;

    /** Creates a directory and any missing parents. Each new directory entry is fsynced before this method returns. */
    void createDirectories(Path directory) throws IOException;

    /** Creates a directory, unless it already exists. The parent must exist, and is not fsynced. */
    void createDirectory(Path directory) throws IOException;

    /**
     * Like {@link #createDirectories}, for the top of a tree that other users of the machine must not read. Only that
     * directory is closed to them, not its new parents.
     */
    default void createPrivateDirectory(Path directory) throws IOException {
        createDirectories(directory);
    }

    /**
     * Closes an existing directory to other users of the machine. If that is impossible, or it also has entries that are
     * not mq's, closes mq's entries instead.
     *
     * @param isOwn tests the name of an entry
     * @return false if other users can still read an entry of mq
     */
    default boolean closeToOthers(Path directory, Predicate<String> isOwn) {
        return true;
    }

    /** Renames a file atomically, replacing {@code target} if it exists. */
    void rename(Path source, Path target) throws IOException;

    /** Deletes a file or an empty directory. Does nothing if the path does not exist. */
    void delete(Path path) throws IOException;

    void forceDirectory(Path directory) throws IOException;

    /**
     * Tries to take an exclusive lock on a file, creating the file if necessary. The operating system releases the lock
     * when the process exits.
     *
     * @return a handle that releases the lock when closed, or empty if the file is already locked
     */
    Optional<Closeable> tryLock(Path file) throws IOException;

    /** Returns the number of bytes that this process can still write under {@code directory}. */
    long usableBytes(Path directory) throws IOException;

    /**
     * Replaces the content of a small file atomically and durably. A reader sees either the old or the new content,
     * even after a crash.
     */
    default void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        delete(temporary);
        try (DiskFile out = create(temporary)) {
            out.writeFully(ByteBuffer.wrap(content), 0);
            out.force();
        }
        rename(temporary, file);
        forceDirectory(file.getParent());
    }

    /** Deletes a directory recursively. Does nothing if the directory does not exist. */
    default void deleteTree(Path path) throws IOException {
        for (Path child : list(path)) {
            deleteTree(child);
        }
        delete(path);
    }
}
