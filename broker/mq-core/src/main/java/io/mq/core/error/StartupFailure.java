package io.mq.core.error;

/**
 * The reasons why a node can fail to start. Each has its own exit status, so that a process supervisor can distinguish
 * them.
 */
public enum StartupFailure {
    INTERNAL(1),
    BAD_CONFIGURATION(2),
    DATA_DIRECTORY_IN_USE(3),
    DATA_DIRECTORY_UNUSABLE(4),
    NEWER_DATA_FORMAT(5),
    CORRUPT_DATA(6),
    ADDRESS_UNAVAILABLE(7),
    DISK_FULL(8),
    HEAP_TOO_SMALL(9);

    private final int exitStatus;

    StartupFailure(int exitStatus) {
        this.exitStatus = exitStatus;
    }

    public int exitStatus() {
        return exitStatus;
    }
}
