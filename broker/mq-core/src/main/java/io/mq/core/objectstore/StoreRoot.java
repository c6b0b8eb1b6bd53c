package io.mq.core.objectstore;

import io.mq.core.file.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The top directory of a {@link DirectoryObjectStore}. An unmounted file system looks like an empty or missing
 * directory, and objects written there would disappear with the next mount. So a marker file identifies the store, and
 * is created only while nothing has been stored.
 */
final class StoreRoot {

    private static final Logger LOG = System.getLogger(StoreRoot.class.getName());

    static final String MARKER = ".mq-store";

    private final Disk disk;
    private final Path path;
    private final Path dataDirectory;
    private final BooleanSupplier mayCreate;

    private volatile boolean wasPresent;

    StoreRoot(Disk disk, Path path, Path dataDirectory, BooleanSupplier mayCreate) {
        this.disk = disk;
        this.path = path;
        this.dataDirectory = dataDirectory;
        this.mayCreate = mayCreate;
    }

    static String insideDataDirectory(Path root, Path dataDirectory) {
        return "mq.store.url=%s is inside the data directory %s, and would be lost with it; choose a directory on another disk"
                .formatted(root, dataDirectory);
    }

    Path path() {
        return path;
    }

    /** Checks that the store is present, and creates it if it is new. */
    void require() throws IOException {
        boolean isFirstUse = !wasPresent;
        // Symbolic links are resolved here instead of at startup, where a hung mount would block the node.
        if (isFirstUse && disk.realPath(path).startsWith(disk.realPath(dataDirectory))) {
            throw new ObjectStoreException(insideDataDirectory(path, dataDirectory));
        }
        if (disk.status(path.resolve(MARKER)).isEmpty() && !hasHistory()) {
            if (!isFirstUse || !mayCreate.getAsBoolean()) {
                throw new ObjectStoreException(
                        "the store %s is unreachable: the directory is missing or holds no store; mount it or correct mq.store.url. To start an empty store there, create the file %s"
                                .formatted(path, path.resolve(MARKER)));
            }
            disk.createPrivateDirectory(path);
            mark();
        }
        if (isFirstUse && !disk.closeToOthers(path, StoreRoot::isOwn)) {
            LOG.log(
                    Level.WARNING,
                    "Other users of this machine can read the store {0}, and mq cannot change that: make the user of the node its owner, or mount it with modes that exclude others",
                    path);
        }
        wasPresent = true;
    }

    /** Recognizes a store without a marker, such as a downloaded bucket. */
    private boolean hasHistory() throws IOException {
        return disk.list(path).stream()
                .anyMatch(child -> isHistory(child.getFileName().toString()));
    }

    private static boolean isHistory(String name) {
        return name.matches("[0-9a-f]{12}");
    }

    private static boolean isOwn(String name) {
        return isHistory(name)
                || Set.of(MARKER, DirectoryObjectStore.UPLOADS, "manifests", "writers")
                        .contains(name);
    }

    private void mark() throws IOException {
        try {
            disk.create(path.resolve(MARKER)).close();
        } catch (FileAlreadyExistsException e) {
            // Another thread or node has just created the store.
        }
        disk.forceDirectory(path);
    }
}
