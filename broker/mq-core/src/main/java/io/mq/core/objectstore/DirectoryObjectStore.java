package io.mq.core.objectstore;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.FileStatus;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Stores each object as a file. An upload is written under a random name in {@code .uploads}, fsynced and then renamed,
 * so several nodes can share the directory without locks.
 */
final class DirectoryObjectStore implements ObjectStore {

    static final String UPLOADS = ".uploads";

    /** An upload that is idle this long counts as abandoned. The margin allows for clock skew between nodes. */
    static final Duration UPLOAD_IDLE_MAX = Duration.ofHours(1);

    /** Large enough to make system calls negligible, and small enough for the CPU cache. */
    private static final int BUFFER_BYTES = 256 << 10;

    /** A retry is needed only after a concurrent deletion in the same directory, so this limit is generous. */
    private static final int PUBLISH_ATTEMPTS_MAX = 100;

    private interface Call<T> {
        T call() throws IOException;
    }

    private interface Step {
        void run() throws IOException;
    }

    private final Disk disk;
    private final StoreRoot root;
    private final InstantSource clock;

    DirectoryObjectStore(Disk disk, StoreRoot root, InstantSource clock) {
        this.disk = disk;
        this.root = root;
        this.clock = clock;
    }

    @Override
    public String url() {
        return "file:" + root.path().toString().replace("%", "%25");
    }

    @Override
    public void put(String key, long bytes, Content content) throws IOException {
        Path target = path(key);
        Path temporary = call(this::prepareUpload);
        try (Closeable _ = () -> run(() -> disk.delete(temporary))) {
            DiskFile file = call(() -> disk.create(temporary));
            try (Closeable _ = () -> run(file::close);
                    InputStream in = new ExactInput(content.open(), key, bytes)) {
                write(in, bytes, file);
                run(file::force);
            }
            run(() -> {
                createEntry(target, () -> disk.rename(temporary, target));
                forceParents(target);
            });
        }
    }

    /** Deletes the files of abandoned uploads, and returns the path for a new upload. */
    private Path prepareUpload() throws IOException {
        root.require();
        Path uploads = root.path().resolve(UPLOADS);
        disk.createDirectory(uploads);
        Instant limit = clock.instant().minus(UPLOAD_IDLE_MAX);
        for (Path file : disk.list(uploads)) {
            if (disk.status(file)
                    .filter(status -> status.modified().isBefore(limit))
                    .isPresent()) {
                disk.delete(file);
            }
        }
        return uploads.resolve(UUID.randomUUID().toString());
    }

    private void write(InputStream in, long bytes, DiskFile file) throws IOException {
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, bytes + 1)];
        long written = 0;
        for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; written += count) {
            try {
                file.writeFully(ByteBuffer.wrap(buffer, 0, count), written);
            } catch (IOException e) {
                throw failure(e);
            }
        }
    }

    /** Creates the parents and then the entry. Retries if {@link #delete} removes a parent that is still empty. */
    private void createEntry(Path target, Step creation) throws IOException {
        for (int attempt = 1; ; attempt++) {
            root.require();
            try {
                createParents(target);
                creation.run();
                return;
            } catch (NoSuchFileException | FileAlreadyExistsException e) {
                if (attempt == PUBLISH_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Unlike {@link Disk#createDirectories}, never recreates a root that has vanished. */
    private void createParents(Path path) throws IOException {
        Path parent = path.getParent();
        if (!parent.equals(root.path()) && !disk.exists(parent)) {
            createParents(parent);
            disk.createDirectory(parent);
        }
    }

    /** Fsyncs all parents, because another node may have created one without fsyncing it yet. */
    private void forceParents(Path file) throws IOException {
        for (Path path = file; !path.equals(root.path()); path = path.getParent()) {
            disk.forceDirectory(path.getParent());
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        long bytes = size(key);
        DiskFile file = call(() -> disk.openReadOnly(path(key)));
        return new FilterInputStream(new DiskFileInput(file, 0, bytes)) {
            @Override
            public int read() throws IOException {
                return call(in::read);
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                return call(() -> in.read(target, from, length));
            }

            @Override
            public long skip(long count) throws IOException {
                return call(() -> in.skip(count));
            }

            @Override
            public void close() throws IOException {
                run(file::close);
            }
        };
    }

    private long size(String key) throws IOException {
        run(root::require);
        Optional<FileStatus> status = call(() -> disk.status(path(key)));
        if (status.isEmpty() || status.get().isDirectory()) {
            run(root::require);
            throw new NoSuchObjectException(this, key);
        }
        return status.get().bytes();
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        run(root::require);
        visit(prefix.isEmpty() ? root.path() : path(prefix.substring(0, prefix.length() - 1)), prefix, visitor);
        // The listing is incomplete if the store was unmounted in the meantime.
        run(root::require);
    }

    private void visit(Path directory, String prefix, Visitor visitor) throws IOException {
        for (Path child : call(() -> children(directory))) {
            String name = child.getFileName().toString();
            if (name.startsWith(".") || name.equals("lost+found")) {
                continue;
            }
            Optional<FileStatus> status = call(() -> disk.status(child));
            if (status.isPresent() && status.get().isDirectory()) {
                visit(child, prefix + name + "/", visitor);
            } else if (status.isPresent()) {
                visitor.visit(prefix + name, status.get().bytes());
            }
        }
    }

    private List<Path> children(Path directory) throws IOException {
        try {
            // Disk.list alone would report an inaccessible directory as empty.
            return disk.status(directory).isPresent() ? disk.list(directory) : List.of();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void copy(String sourceKey, String targetKey) throws IOException {
        long bytes = size(sourceKey);
        Path target = path(targetKey);
        try {
            createParents(target);
            disk.link(path(sourceKey), target);
        } catch (IOException | UnsupportedOperationException e) {
            // The target exists, or the file system has no hard links. Any other failure recurs in put().
            put(targetKey, bytes, () -> get(sourceKey));
            return;
        }
        run(() -> forceParents(target));
    }

    @Override
    public void delete(String key) throws IOException {
        Path file = path(key);
        run(() -> {
            root.require();
            disk.delete(file);
            // A deleted manifest must not reappear after a power failure, when its objects may be gone.
            forceNearest(file.getParent());
            deleteEmptyParents(file);
        });
    }

    private void forceNearest(Path directory) throws IOException {
        try {
            disk.forceDirectory(directory);
        } catch (NoSuchFileException e) {
            root.require();
            forceNearest(directory.getParent());
        }
    }

    private void deleteEmptyParents(Path file) throws IOException {
        Path realRoot = disk.realPath(root.path());
        // Use real paths, because deleting a symbolic link succeeds even if its target is not empty.
        Path directory = disk.realPath(file.getParent());
        try {
            for (; directory.startsWith(realRoot) && !directory.equals(realRoot); directory = directory.getParent()) {
                disk.delete(directory);
            }
        } catch (DirectoryNotEmptyException e) {
            // Other objects still need this directory.
        }
    }

    private Path path(String key) throws ObjectStoreException {
        return root.path().resolve(ObjectKeys.requireValid(key));
    }

    private void run(Step step) throws ObjectStoreException {
        try {
            step.run();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private <T> T call(Call<T> call) throws ObjectStoreException {
        try {
            return call.call();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Omits the cause, so that no caller mistakes a full store for a full data directory. */
    private ObjectStoreException failure(IOException e) {
        if (e instanceof DiskFullException) {
            return new ObjectStoreException(
                    "the store %s is full; run 'mq snapshot prune'. The newest snapshot keeps deleted messages until there is room for a new one, so enlarge the store if pruning frees nothing"
                            .formatted(root.path()));
        }
        return e instanceof ObjectStoreException known
                ? known
                : new ObjectStoreException("the store %s failed (%s: %s); check its mount, permissions and free space"
                        .formatted(root.path(), e.getClass().getSimpleName(), e.getMessage()));
    }

    @Override
    public void close() {}
}
