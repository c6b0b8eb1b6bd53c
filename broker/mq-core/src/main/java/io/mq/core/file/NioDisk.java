package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The production {@link Disk}, implemented with {@link FileChannel}. */
public final class NioDisk implements Disk {

    /**
     * The maximum size of a single read or write with a heap buffer. The JDK copies heap buffers through a temporary
     * direct buffer, which it caches per thread. Without this limit, the largest messages would pin 128 MiB per thread.
     */
    private static final int COPIED_BYTES_MAX = 8 << 20;

    /** The options for opening existing files. */
    private final Set<StandardOpenOption> access;

    public NioDisk() {
        this(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private NioDisk(Set<StandardOpenOption> access) {
        this.access = access;
    }

    /** Creates a disk that opens existing files read-only, for callers that may lack write permission. */
    public static NioDisk readOnly() {
        return new NioDisk(Set.of(StandardOpenOption.READ));
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new NioFile(file, FileChannel.open(file, access));
    }

    @Override
    public DiskFile openReadOnly(Path file) throws IOException {
        return readOnly().open(file);
    }

    @Override
    public Optional<FileStatus> status(Path path) throws IOException {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return Optional.of(new FileStatus(
                    found.isDirectory(), found.size(), found.lastModifiedTime().toInstant()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public Path realPath(Path path) throws IOException {
        try {
            return path.toRealPath();
        } catch (NoSuchFileException e) {
            return realPath(path.getParent()).resolve(path.getFileName());
        }
    }

    @Override
    public void link(Path source, Path target) throws IOException {
        Files.createLink(target, source);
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
        // Files.getFileStore() reads the whole mount table, so try the cheaper java.io.File call first. That call
        // returns 0 on failure, so confirm a result of 0 with getFileStore().
        long bytes = directory.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
    }

    private static IOException translated(Path file, IOException e) {
        return DiskFullException.isDiskFull(e, file) ? new DiskFullException(file, e) : e;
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

        /** Limits a heap buffer to {@link #COPIED_BYTES_MAX} remaining bytes, and returns the previous limit. */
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
