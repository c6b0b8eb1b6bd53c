package io.mq.core.file;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Thrown when a write fails because the disk is full. Unlike other I/O errors, this one is transient: the same write
 * may succeed after space has been freed.
 */
public final class DiskFullException extends IOException {

    public DiskFullException(Path file, IOException cause) {
        super("No space left on the device that holds " + file, cause);
    }

    /**
     * Returns whether a write failed because the disk is full. The JDK has no exception type for ENOSPC or EDQUOT, so
     * this method looks for their English error messages. As a fallback for other locales, it checks the free space.
     */
    public static boolean isDiskFull(Throwable failure, Path file) {
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return text.contains("no space left") || text.contains("quota exceeded") || hasNoFreeSpace(file);
    }

    private static boolean hasNoFreeSpace(Path file) {
        try {
            FileStore store = Files.getFileStore(file.toAbsolutePath().getParent());
            return store.getUsableSpace() < store.getBlockSize();
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
