package io.mq.core.recover;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.FileStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A view of a disk that keeps all changes in memory. The real state machine can thus replay a journal during a dry run.
 * Not thread-safe.
 */
final class OverlayDisk implements Disk {

    /** The other half of the heap is for the shards' state. */
    private static final long PAGES_MAX = Runtime.getRuntime().maxMemory() / 2 / FileEdit.PAGE_BYTES;

    private final Disk disk;
    private final Map<Path, FileEdit> edits = new HashMap<>();
    private final Map<Path, Set<Path>> createdByParent = new HashMap<>();
    private final Set<Path> deleted = new HashSet<>();
    private long pages;

    OverlayDisk(Disk disk) {
        this.disk = disk;
    }

    Map<Path, FileEdit> edits() {
        return edits;
    }

    Set<Path> deleted() {
        return deleted;
    }

    boolean hasOverwritten(Path file) {
        return deleted.contains(file)
                || (edits.containsKey(file) && edits.get(file).isDestructive());
    }

    boolean hasMemoryFor(long bytes) {
        return pages + bytes / FileEdit.PAGE_BYTES < PAGES_MAX;
    }

    private FileEdit edit(Path file) throws IOException {
        if (!edits.containsKey(file)) {
            edits.put(file, new FileEdit(disk.exists(file) ? disk.size(file) : 0));
        }
        return edits.get(file);
    }

    /** Truncates a file or pads it with zeros. Creates the file if it is missing. */
    void resize(Path file, long bytes) throws IOException {
        FileEdit edit = edit(file);
        pages -= edit.pageCount();
        if (deleted.contains(file)) {
            edit.resize(0);
        }
        edit.resize(bytes);
        pages += edit.pageCount();
        createDirectories(file);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        if (!exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        return new OverlayFile(file, disk.exists(file) ? disk.openReadOnly(file) : null);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        if (exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        resize(file, 0);
        return open(file);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return !deleted.contains(path)
                && (createdByParent.getOrDefault(path.getParent(), Set.of()).contains(path) || disk.exists(path));
    }

    @Override
    public long size(Path file) throws IOException {
        return edits.containsKey(file) ? edits.get(file).size() : disk.size(file);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        // A directory that cannot be accessed must fail here, because it would otherwise look empty.
        var _ = disk.status(directory);
        return Stream.concat(disk.list(directory).stream(), createdByParent.getOrDefault(directory, Set.of()).stream())
                .filter(path -> !deleted.contains(path))
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public void createDirectories(Path directory) {
        for (Path path = directory; path.getParent() != null; path = path.getParent()) {
            createDirectory(path);
        }
    }

    @Override
    public void createDirectory(Path directory) {
        deleted.remove(directory);
        createdByParent
                .computeIfAbsent(directory.getParent(), parent -> new HashSet<>())
                .add(directory);
    }

    @Override
    public void delete(Path path) {
        FileEdit edit = edits.remove(path);
        pages -= edit == null ? 0 : edit.pageCount();
        deleted.add(path);
    }

    @Override
    public void forceDirectory(Path directory) {}

    @Override
    public Path realPath(Path path) throws IOException {
        return disk.realPath(path);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return disk.usableBytes(directory);
    }

    @Override
    public Optional<FileStatus> status(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void link(Path source, Path target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void rename(Path source, Path target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Closeable> tryLock(Path file) {
        throw new UnsupportedOperationException();
    }

    private final class OverlayFile implements DiskFile {
        private final Path path;

        /** Null if the file is new. */
        private final DiskFile original;

        OverlayFile(Path path, DiskFile original) {
            this.path = path;
            this.original = original;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return edits.containsKey(path)
                    ? edit(path).read(original, target, position)
                    : original.read(target, position);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            if (pages >= PAGES_MAX) {
                throw new StartupException(
                        StartupFailure.HEAP_TOO_SMALL,
                        "the messages to be rewritten do not fit into the heap, and nothing was changed; set a larger -Xmx in JAVA_TOOL_OPTIONS");
            }
            FileEdit edit = edit(path);
            pages -= edit.pageCount();
            int written = edit.write(original, source, position);
            pages += edit.pageCount();
            return written;
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long size) throws IOException {
            resize(path, Math.min(size, size()));
        }

        @Override
        public long size() throws IOException {
            return OverlayDisk.this.size(path);
        }

        @Override
        public void close() throws IOException {
            if (original != null) {
                original.close();
            }
        }
    }
}
