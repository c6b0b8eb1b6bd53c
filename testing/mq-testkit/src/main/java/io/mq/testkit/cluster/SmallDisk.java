package io.mq.testkit.cluster;

import io.mq.testkit.process.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A separate file system for a node's data, which can be filled without affecting the machine. Requires Linux, root,
 * {@code mkfs.ext4}, {@code mount} and loop devices.
 */
public final class SmallDisk implements Closeable {

    /** The size of the file system's sparse image file. It is far more than a node stores even in a long run. */
    private static final long BYTES = 6L << 30;

    /** The smallest allocation that is tried when the disk is filled. */
    private static final long SMALLEST_PIECE_BYTES = 4096;

    private final Path image;
    private final Path at;

    /** Guarded by {@code this}, because a shutdown hook may close the disk while it is being filled. */
    private boolean isClosed;

    private SmallDisk(Path image, Path at) {
        this.image = image;
        this.at = at;
    }

    /** Returns whether this process can create, mount and fill such a file system. */
    public static boolean isPossible() {
        try {
            Path trial = Files.createTempDirectory("mq-disk");
            try (SmallDisk disk = mount(trial.resolve("image"), trial.resolve("disk"))) {
                disk.fill();
                return true;
            } finally {
                Files.deleteIfExists(trial.resolve("image"));
                Files.deleteIfExists(trial.resolve("disk"));
                Files.deleteIfExists(trial);
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates an image and mounts it at an empty directory, which is created if necessary. */
    static SmallDisk mount(Path image, Path at) throws IOException {
        Files.createDirectories(at);
        Programs.run("truncate -s %d %s".formatted(BYTES, image));
        Programs.run("mkfs.ext4 -q -m 0 %s".formatted(image));
        Programs.run("mount -o loop %s %s".formatted(image, at));
        Files.deleteIfExists(at.resolve("lost+found"));
        return new SmallDisk(image, at);
    }

    /** Allocates all free space to a filler file. */
    public synchronized void fill() throws IOException {
        long piece = at.toFile().getUsableSpace();
        while (piece >= SMALLEST_PIECE_BYTES) {
            piece = Programs.tryRun(commandToAllocate(piece)) ? at.toFile().getUsableSpace() : piece / 2;
        }
    }

    /** Reads the filler's size each time, because an allocation that fails may still have grown the file. */
    private String commandToAllocate(long bytes) throws IOException {
        if (isClosed) {
            // The directory is on the machine's own disk again.
            throw new IOException(at + " is no longer mounted");
        }
        Path filler = at.resolve("filler");
        return "fallocate -o %d -l %d %s".formatted(Files.exists(filler) ? Files.size(filler) : 0, bytes, filler);
    }

    /** Fills the disk until about {@code freeBytes} remain. {@link #removeFiller()} undoes this. */
    public synchronized void fillUpTo(long freeBytes) throws IOException {
        long missing = at.toFile().getUsableSpace() - freeBytes;
        if (missing > 0) {
            Programs.run(commandToAllocate(missing));
        }
    }

    public void removeFiller() throws IOException {
        Files.deleteIfExists(at.resolve("filler"));
    }

    /** Unmounts the file system and deletes its image. The file system must no longer be in use. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        Programs.run("umount -l " + at);
        Files.delete(image);
    }
}
