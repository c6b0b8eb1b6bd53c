package io.mq.core.file;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which devices support direct I/O, because finding a file system's type reads the whole mount table.
 *
 * <p>Thread-safe.
 */
final class DirectSupport {

    private static final Logger LOG = System.getLogger(DirectSupport.class.getName());

    /** These keep the page cache consistent with direct writes. Others ignore the option, or restrict mixing the two. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    /** Finds out whether a file's file system supports direct I/O. */
    interface Probe {
        boolean isSupported(Path file) throws IOException;
    }

    private final Probe probe;
    private final Map<Object, Boolean> results = new ConcurrentHashMap<>();

    /** How often each device was asked for while it had no result. */
    private final Map<Object, Long> requests = new ConcurrentHashMap<>();

    DirectSupport() {
        this(DirectSupport::probeFileStore);
    }

    DirectSupport(Probe probe) {
        this.probe = probe;
    }

    boolean isSupported(Object device, Path file) {
        Boolean known = results.get(device);
        if (known != null) {
            return known;
        }
        // A probe fails briefly when no file descriptor is free, and always in a chroot. So the intervals double.
        long request = requests.merge(device, 1L, Long::sum);
        if (Long.bitCount(request) > 1) {
            return false;
        }
        try {
            boolean isSupported = probe.isSupported(file);
            results.put(device, isSupported);
            return isSupported;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.log(
                    request == 1 ? Level.INFO : Level.DEBUG,
                    "Large writes to {0} use the page cache until its file system is known: {1}",
                    file,
                    e);
            return false;
        }
    }

    private static boolean probeFileStore(Path file) throws IOException {
        FileStore store = Files.getFileStore(file);
        boolean isSupported = FILE_SYSTEMS.contains(store.type()) && DiskFile.PAGE_BYTES % store.getBlockSize() == 0;
        LOG.log(
                Level.INFO,
                "Large writes to {0} ({1}) use {2}",
                store.name(),
                store.type(),
                isSupported ? "direct I/O" : "the page cache");
        return isSupported;
    }
}
