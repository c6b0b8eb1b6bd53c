package io.mq.server.runtime;

import io.mq.cli.shell.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The {@code runtime/} subdirectory of the data directory, into which the application server is unpacked. It holds no
 * persistent data, and may be deleted while the node is stopped.
 */
public final class RuntimeDirectory implements Closeable {

    static final String NAME = "runtime";
    private static final String RESERVE = "reserve";
    private static final String UNPACKED = "unpacked";

    /** The disk space needed to unpack the application server and the application. */
    private static final long BYTES = 256L << 20;

    /** Enough for the deployed application, which Payara deletes when it stops, and for opening Derby and Ratis. */
    private static final int RESERVE_BYTES = 16 << 20;

    private final Path root;

    /**
     * A symlink through which Payara accesses this directory if the real path has non-ASCII characters, and otherwise
     * empty. The symlink is in a temporary directory of its own.
     */
    private final Optional<Path> link;

    private final FileChannel lock;

    private RuntimeDirectory(Path root, Optional<Path> link, FileChannel lock) {
        this.root = link.orElse(root);
        this.link = link;
        this.lock = lock;
    }

    public static RuntimeDirectory open(Path dataDirectory) throws IOException, StartupFailedException {
        Path root = dataDirectory.resolve(NAME);
        try {
            create(dataDirectory);
            requireDiskSpace(root);
            FileChannel lock = lock(root, dataDirectory);
            return new RuntimeDirectory(root, asciiLink(root), lock);
        } catch (AccessDeniedException e) {
            throw new StartupFailedException(
                    StartupFailedException.DIRECTORY_UNUSABLE,
                    "this user may not write %s; make this user the owner of %s, or delete that directory, which holds no data"
                            .formatted(e.getFile(), root));
        }
    }

    /** Locks the data directory, so that no node can start in it until the returned lock is closed. */
    public static Closeable lock(Path dataDirectory) throws IOException, StartupFailedException {
        return lock(create(dataDirectory), dataDirectory);
    }

    private static Path create(Path dataDirectory) throws IOException {
        PrivateFiles.createFolderIfMissing(dataDirectory);
        return Files.createDirectories(dataDirectory.resolve(NAME));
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

    /** Checks the free disk space on the first start. Later starts reuse the space of the files already unpacked. */
    private static void requireDiskSpace(Path root) throws StartupFailedException {
        // Files.getFileStore() fails in a chroot whose root is not a mount point.
        long free = root.toFile().getUsableSpace();
        if (free < BYTES && !Files.exists(root.resolve(UNPACKED))) {
            throw new StartupFailedException(
                    StartupFailedException.DISK_FULL,
                    "the disk of %s has %d MiB left, and the first start needs %d; free some space or choose another --data-dir"
                            .formatted(root, free >> 20, BYTES >> 20));
        }
    }

    /**
     * Creates an ASCII-only symlink if the path has non-ASCII characters, because Payara cannot load its XML schemas
     * from such a path.
     */
    private static Optional<Path> asciiLink(Path root) throws StartupFailedException {
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(root.toString())) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Files.createSymbolicLink(Files.createTempDirectory("mq-").resolve(NAME), root));
        } catch (IOException e) {
            throw new StartupFailedException(
                    StartupFailedException.DIRECTORY_UNUSABLE,
                    "%s has characters outside ASCII, so the node needs a link to it in %s, which it cannot create (%s); choose another --data-dir, or add -Djava.io.tmpdir=DIR to jvm.options"
                            .formatted(root, TemporaryDirectory.current(), e));
        }
    }

    /** Returns the directory for Payara's own jars, which is kept across restarts. */
    public Path unpacked() throws IOException {
        return Files.createDirectories(root.resolve(UNPACKED));
    }

    /** Returns an empty directory for the Payara domain, deleting any files left by the previous run. */
    public Path domain() throws IOException {
        // Version 0.2.0 leaves a copy of the EAR here. Delete it to free space for the domain.
        Files.deleteIfExists(root.resolve("mq.ear"));
        Files.deleteIfExists(root.resolve(RESERVE));
        Path domain = root.resolve("domain");
        PrivateFiles.deleteTree(domain);
        return Files.createDirectories(domain);
    }

    public long usableBytes() {
        return root.toFile().getUsableSpace();
    }

    /**
     * Adds up to {@code bytesMax} to a file that the next start deletes. A cluster node with a low
     * {@code mq.storage.free-bytes-min} has nothing else to give up on a full disk.
     */
    public void reserveForNextStart(long bytesMax) {
        Path file = root.resolve(RESERVE);
        // Zeros would take no space on a file system that compresses.
        SplittableRandom random = new SplittableRandom();
        byte[] noise = new byte[64 << 10];
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long n = Math.min(bytesMax, RESERVE_BYTES - Files.size(file)) / noise.length; n > 0; n--) {
                random.nextBytes(noise);
                out.write(noise);
            }
        } catch (IOException e) {
            System.err.printf("Warning: cannot reserve space for the next start in %s: %s%n", file, e.getMessage());
        }
    }

    /** Names the full disk as the cause of an unexplained failure, because Payara reports only its consequences. */
    public void throwIfDiskFull(Exception failure) throws StartupFailedException {
        boolean isExplained = failure instanceof StartupFailedException known
                && known.exitStatus() != StartupFailedException.INTERNAL;
        if (!isExplained && usableBytes() < RESERVE_BYTES) {
            throw new StartupFailedException(
                    StartupFailedException.DISK_FULL,
                    "the disk of %s is too full to unpack the server (%s); stop any program that fills it, free up to %d MiB and start again"
                            .formatted(root, failure.getMessage(), BYTES >> 20));
        }
    }

    /** Copies a resource of the launcher's jar to a file in this directory. */
    public Path extract(String resource, String name) throws IOException {
        Path file = root.resolve(name);
        try (InputStream in = resource(resource)) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }

    /** Opens a resource of the launcher's jar. */
    public static InputStream resource(String name) throws IOException {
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
