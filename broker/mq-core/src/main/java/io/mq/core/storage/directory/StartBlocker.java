package io.mq.core.storage.directory;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** A marker file that keeps nodes from starting in a data directory until an offline command has finished there. */
public enum StartBlocker {
    RESTORE("restore.unfinished", "mq snapshot restore"),
    RECOVER("recover.unfinished", "mq recover");

    private final String fileName;
    private final String command;

    StartBlocker(String fileName, String command) {
        this.fileName = fileName;
        this.command = command;
    }

    public Path file(Path root) {
        return root.resolve(fileName);
    }

    public boolean isSet(Disk disk, Path root) throws IOException {
        return disk.exists(file(root));
    }

    /** @throws StartupException if the marker exists */
    void requireAbsent(Disk disk, Path root) throws IOException {
        if (isSet(disk, root)) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "'%s' has not finished in %s; wait for it, or run it again if it was interrupted"
                            .formatted(command, root));
        }
    }
}
