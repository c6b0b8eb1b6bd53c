package io.mq.cluster.ratis;

import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/** Classifies the failures of a Raft log's writes. */
final class WriteFailures {

    private WriteFailures() {}

    /**
     * Returns whether a full disk has refused a write, which may be repeated later. A failed fsync does not count,
     * because the operating system may have dropped data. Ratis reports both alike, so only the stack shows which it was.
     *
     * @param file any file on the log's disk
     */
    static boolean isOutOfSpace(Throwable failure, Path file) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof IOException
                && DiskFullException.isDiskFull(root, file)
                && Arrays.stream(root.getStackTrace())
                        .noneMatch(frame -> frame.getMethodName().startsWith("force"));
    }
}
