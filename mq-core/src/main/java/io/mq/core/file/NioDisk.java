package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The real disk, through {@link FileChannel}. */
public final class NioDisk implements Disk {

    /**
     * The JDK copies what goes from and to the heap by way of memory outside of it, and keeps as much for each thread that has
     * done so. With the largest messages, that would be 128 MiB for each.
     */
    private static final int COPIED_BYTES_MAX = 8 << 20;

    /** How files that exist are opened. */
    private final Set<StandardOpenOption> access;

    public NioDisk() {
        this(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private NioDisk(Set<StandardOpenOption> access) {
        this.access = access;
    }

    /** For who only looks at what is there, and may not be allowed more. */
    public static NioDisk reading() {
        return new NioDisk(Set.of(StandardOpenOption.READ));
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new NioFile(file, FileChannel.open(file, access));
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        try {
            return new NioFile(
                    file,
                    FileChannel.open(
                            file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW));
        } catch (IOException e) {
            throw translated(file, e);
        }
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public long size(Path file) throws IOException {
        return Files.size(file);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> names = Files.list(directory)) {
            return names.sorted().toList();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        createDirectories(parent);
        createDirectory(directory);
        forceDirectory(parent);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (IOException e) {
            if (!Files.isDirectory(directory)) {
                throw translated(directory, e);
            }
        }
    }

    @Override
    public void rename(Path source, Path target) throws IOException {
        try {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw translated(target, e);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public Optional<Closeable> tryLock(Path file) throws IOException {
        return ProcessLock.tryTake(file);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        // To find the file store is to read the table of all mounts. The older call needs none, but answers a failure
        // with 0.
        long bytes = directory.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
    }

    /**
     * The JDK has no type for ENOSPC and EDQUOT: there are only the C library's texts, which follow the locale, and the
     * question how much room is left.
     */
    private static IOException translated(Path file, IOException e) {
        String text = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        boolean full = text.contains("no space left") || text.contains("quota exceeded") || hasNoRoom(file);
        return full ? new DiskFullException(file, e) : e;
    }

    private static boolean hasNoRoom(Path file) {
        try {
            FileStore store = Files.getFileStore(file.toAbsolutePath().getParent());
            return store.getUsableSpace() < store.getBlockSize();
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private record NioFile(Path path, FileChannel channel) implements DiskFile {

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int limit = narrowed(target);
            try {
                return channel.read(target, position);
            } finally {
                target.limit(limit);
            }
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int limit = narrowed(source);
            try {
                return channel.write(source, position);
            } catch (IOException e) {
                throw translated(path, e);
            } finally {
                source.limit(limit);
            }
        }

        /** Leaves so much of a buffer on the heap as may be copied, and returns the limit that it had. */
        private static int narrowed(ByteBuffer buffer) {
            int limit = buffer.limit();
            if (!buffer.isDirect() && buffer.remaining() > COPIED_BYTES_MAX) {
                buffer.limit(buffer.position() + COPIED_BYTES_MAX);
            }
            return limit;
        }

        @Override
        public void force() throws IOException {
            try {
                channel.force(false);
            } catch (IOException e) {
                throw translated(path, e);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
