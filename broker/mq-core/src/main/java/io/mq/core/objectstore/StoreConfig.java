package io.mq.core.objectstore;

import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.StoreSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Selects the object store, if any. Neither reading the settings nor opening the store does any I/O on the store. */
public final class StoreConfig {

    public static final StoreConfig NONE = new StoreConfig(Optional.empty());

    private interface Opener {
        ObjectStore open(Disk disk, BooleanSupplier mayCreate, InstantSource clock);
    }

    private final Optional<Opener> opener;

    private StoreConfig(Optional<Opener> opener) {
        this.opener = opener;
    }

    /** Returns a configuration that opens the given store. */
    public static StoreConfig of(ObjectStore store) {
        return new StoreConfig(Optional.of((disk, mayCreate, clock) -> store));
    }

    /** @throws StartupException if the settings are invalid */
    public static StoreConfig from(Configuration configuration) {
        String url = configuration.get(StoreSettings.URL);
        if (url.isEmpty()) {
            return NONE;
        }
        if (S3Config.isSelected(configuration)) {
            S3Config s3 = S3Config.from(configuration);
            return new StoreConfig(Optional.of((disk, mayCreate, clock) -> s3.open()));
        }
        Path root = directory(url);
        Path data = configuration.get(NodeSettings.DATA_DIR).toAbsolutePath().normalize();
        if (root.startsWith(data)) {
            throw invalid(StoreRoot.insideDataDirectory(root, data));
        }
        return new StoreConfig(Optional.of((disk, mayCreate, clock) ->
                new DirectoryObjectStore(disk, new StoreRoot(disk, root, data, mayCreate), clock)));
    }

    private static Path directory(String url) {
        String path = url.replaceFirst("(?i)^file:(//(localhost)?(?=/)|//(?=\\.\\.?/))?", "");
        boolean isFileUrl = !path.equals(url);
        if (path.isEmpty() || path.matches(isFileUrl ? "(//|~).*" : "\\p{Alpha}[\\w+.-]+:/.*")) {
            throw invalid(
                    "mq.store.url is neither a local directory nor an S3 bucket; write it as /PATH, file:///PATH or s3://BUCKET/PREFIX");
        }
        try {
            return Path.of(isFileUrl ? decode(path) : path).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw invalid(
                    "mq.store.url contains characters that are invalid for file names in this locale; start mq with LC_ALL=C.UTF-8");
        }
    }

    /** Decodes escapes such as {@code %20}, but also accepts characters that a strict URL would have to escape. */
    private static String decode(String path) {
        return URLDecoder.decode(
                path.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    static StartupException invalid(String message) {
        return new StartupException(StartupFailure.BAD_CONFIGURATION, message);
    }

    public boolean isConfigured() {
        return opener.isPresent();
    }

    /** Opens a store that already exists. */
    public Optional<ObjectStore> open(Disk disk) {
        return open(disk, () -> false);
    }

    /**
     * @param mayCreate whether nothing has been stored yet. If so, a missing directory is created on first use;
     *     otherwise the store is reported as unreachable
     */
    public Optional<ObjectStore> open(Disk disk, BooleanSupplier mayCreate) {
        return open(disk, mayCreate, InstantSource.system());
    }

    /** Like {@link #open(Disk, BooleanSupplier)}, with the clock that decides whether an upload is abandoned. */
    public Optional<ObjectStore> open(Disk disk, BooleanSupplier mayCreate, InstantSource clock) {
        return opener.map(store -> store.open(disk, mayCreate, clock));
    }
}
