package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when a write fails because the disk is full. Unlike other I/O errors, this one is transient: the same write
 * may succeed after space has been freed.
 */
public final class DiskFullException extends IOException {

    public DiskFullException(Path file, IOException cause) {
        super("No space left on the device that holds " + file, cause);
    }
}
