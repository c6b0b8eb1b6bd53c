package io.mq.core.file;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The production {@link Disk}, implemented with {@link FileChannel}. */
public final class NioDisk implements Disk {

    /**
     * The maximum size of a single write with a heap buffer. The JDK copies heap buffers through a temporary
     * direct buffer, which it caches per thread. Without this limit, the largest messages would pin 128 MiB per thread.
     */
    private static final int WRITE_BYTES_MAX = 8 << 20;

    /** The maximum size of a single read into a heap buffer, which keeps the temporary buffer in the processor's cache. */
    private static final int READ_BYTES_MAX = 128 << 10;

    /** The options for opening existing files. */
    private final Set<StandardOpenOption> access;

    /** Receives the size of each direct write. Null if direct I/O is off. */
    private final IntConsumer onDirectWrite;

    private final boolean isDurable;

    public NioDisk() {
        this(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), null, true);
    }

    private NioDisk(Set<StandardOpenOption> access, IntConsumer onDirectWrite, boolean isDurable) {
        this.access = access;
        this.onDirectWrite = onDirectWrite;
        this.isDurable = isDurable;
    }

    /** Creates a disk that skips every fsync. Use it only for files that are deleted when the process ends. */
    public static NioDisk withoutFsync() {
        return new NioDisk(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), null, false);
    }

    /** Creates a disk whose files support {@link DiskFile#openDirect} where the file system does. */
    public static NioDisk withDirectIo(IntConsumer onDirectWrite) {
        return new NioDisk(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), onDirectWrite, true);
    }

    private Object keyOf(Path file) {
        return onDirectWrite == null ? null : DirectChannels.keyOf(file);
    }

    /** Creates a disk that opens existing files read-only, for callers that may lack write permission. */
    public static NioDisk readOnly() {
        return new NioDisk(Set.of(StandardOpenOption.READ), null, true);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        // Read the key first. If the file is replaced in between, the key then matches nothing.
        return new NioFile(file, keyOf(file), FileChannel.open(file, access), false);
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
            FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                    FileModes.forNew(file, false));
            return new NioFile(file, keyOf(file), channel, false);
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
        createDirectories(directory, true);
    }

    @Override
    public void createPrivateDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = directory.toAbsolutePath().getParent();
            createDirectories(parent, false);
            createDirectory(directory, FileModes.forNewTop(directory));
            forceDirectory(parent);
        }
    }

    private void createDirectories(Path directory, boolean arePrivate) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = directory.toAbsolutePath().getParent();
            createDirectories(parent, arePrivate);
            createDirectory(directory, arePrivate ? FileModes.forNew(directory, true) : new FileAttribute<?>[0]);
            forceDirectory(parent);
        }
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        createDirectory(directory, FileModes.forNew(directory, true));
    }

    private static void createDirectory(Path directory, FileAttribute<?>[] attributes) throws IOException {
        try {
            Files.createDirectory(directory, attributes);
        } catch (IOException e) {
            if (!Files.isDirectory(directory)) {
                throw translated(directory, e);
            }
        }
    }

    @Override
    public boolean closeToOthers(Path directory, Predicate<String> isOwn) {
        try {
            return FileModes.close(directory, list(directory), isOwn);
        } catch (IOException | UncheckedIOException e) {
            return false;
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
            if (isDurable) {
                channel.force(true);
            }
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

    private final class NioFile implements DiskFile {

        private final Path path;
        private final Object key;
        private final FileChannel channel;
        private final boolean isDirect;

        NioFile(Path path, Object key, FileChannel channel, boolean isDirect) {
            this.path = path;
            this.key = key;
            this.channel = channel;
            this.isDirect = isDirect;
        }

        @Override
        public Optional<DiskFile> openDirect() {
            return DirectChannels.open(path, key).map(direct -> new NioFile(path, key, direct, true));
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int limit = narrowed(target, READ_BYTES_MAX);
            try {
                return channel.read(target, position);
            } finally {
                target.limit(limit);
            }
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int limit = narrowed(source, WRITE_BYTES_MAX);
            try {
                int written = channel.write(source, position);
                if (isDirect) {
                    onDirectWrite.accept(written);
                }
                return written;
            } catch (IOException e) {
                throw translated(path, e);
            } finally {
                source.limit(limit);
            }
        }

        /** Limits a heap buffer to {@code bytesMax} remaining bytes, and returns the previous limit. */
        private static int narrowed(ByteBuffer buffer, int bytesMax) {
            int limit = buffer.limit();
            if (!buffer.isDirect() && buffer.remaining() > bytesMax) {
                buffer.limit(buffer.position() + bytesMax);
            }
            return limit;
        }

        @Override
        public void force() throws IOException {
            try {
                if (isDurable) {
                    channel.force(false);
                }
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
