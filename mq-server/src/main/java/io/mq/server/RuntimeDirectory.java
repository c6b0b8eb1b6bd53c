package io.mq.server;

import io.mq.cli.shell.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Where the application server unpacks itself: {@code runtime/} in the data directory. Nothing in it is data; it may be
 * deleted while no node runs.
 */
final class RuntimeDirectory implements Closeable {

    private static final String NAME = "runtime";
    private static final String UNPACKED = "unpacked";

    /** What the application server and the application take, unpacked. */
    private static final long BYTES = 256L << 20;

    private final Path root;

    /** The application server's own way here, in a directory that has nothing else; empty where the plain path does. */
    private final Optional<Path> link;

    private final FileChannel lock;

    private RuntimeDirectory(Path root, Optional<Path> link, FileChannel lock) {
        this.root = link.orElse(root);
        this.link = link;
        this.lock = lock;
    }

    static RuntimeDirectory open(Path dataDirectory) throws IOException, StartupFailedException {
        Path root = dataDirectory.resolve(NAME);
        try {
            Files.createDirectories(root);
            requireRoom(root);
            FileChannel lock = lock(root, dataDirectory);
            return new RuntimeDirectory(root, plainLink(root), lock);
        } catch (AccessDeniedException e) {
            throw new StartupFailedException(
                    StartupFailedException.DIRECTORY_UNUSABLE,
                    "this user may not write %s; give it the directory %s, or delete that: it holds no data"
                            .formatted(e.getFile(), root));
        }
    }

    /** Keeps a node from starting in a data directory until it is closed. */
    static Closeable lock(Path dataDirectory) throws IOException, StartupFailedException {
        return lock(Files.createDirectories(dataDirectory.resolve(NAME)), dataDirectory);
    }

    private static FileChannel lock(Path root, Path dataDirectory) throws IOException, StartupFailedException {
        FileChannel channel =
                FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock();
        if (lock == null) {
            channel.close();
            throw new StartupFailedException(
                    StartupFailedException.DIRECTORY_IN_USE,
                    "the data directory %s is in use by another mq process; stop it or choose another --data-dir"
                            .formatted(dataDirectory));
        }
        return channel;
    }

    /** A later start uses the room of the one before it. */
    private static void requireRoom(Path root) throws IOException, StartupFailedException {
        long free = Files.getFileStore(root).getUsableSpace();
        if (free < BYTES && !Files.exists(root.resolve(UNPACKED))) {
            throw new StartupFailedException(
                    StartupFailedException.DISK_FULL,
                    "the disk of %s has %d MiB left, and the first start needs %d; free some space or choose another --data-dir"
                            .formatted(root, free >> 20, BYTES >> 20));
        }
    }

    /**
     * The application server does not find its own XML schemas below a path with letters beyond ASCII, so it gets another
     * way to the same place.
     */
    private static Optional<Path> plainLink(Path root) throws IOException {
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(root.toString())) {
            return Optional.empty();
        }
        return Optional.of(
                Files.createSymbolicLink(Files.createTempDirectory("mq-").resolve("runtime"), root));
    }

    /** For the application server's own jars; kept from start to start. */
    Path unpacked() throws IOException {
        return Files.createDirectories(root.resolve(UNPACKED));
    }

    /** For the application server's domain: empty, whatever a start that was cut off has left. */
    Path domain() throws IOException {
        // Version 0.2.0 leaves a copy of the EAR here, whose room the domain needs.
        Files.deleteIfExists(root.resolve("mq.ear"));
        Path domain = root.resolve("domain");
        PrivateFiles.deleteTree(domain);
        return Files.createDirectories(domain);
    }

    /** Puts a resource of the launcher's jar into a file. */
    Path extract(String resource, String name) throws IOException {
        Path file = root.resolve(name);
        try (InputStream in = resource(resource)) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }

    /** Opens a resource of the launcher's jar. */
    static InputStream resource(String name) throws IOException {
        InputStream in = RuntimeDirectory.class.getClassLoader().getResourceAsStream(name);
        if (in == null) {
            throw new IOException("the launcher's jar lacks " + name);
        }
        return in;
    }

    @Override
    public void close() throws IOException {
        if (link.isPresent()) {
            Files.delete(link.get());
            Files.delete(link.get().getParent());
        }
        lock.close();
    }
}
