package io.mq.server;

/** Thrown when the node cannot start. Carries a message for the operator and the exit status of the process. */
final class StartupFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    /** The exit status for failures that have no specific status. */
    static final int INTERNAL = 1;

    static final int BAD_OPTION = 2;

    /** This exit status and those below must match the statuses that the application reports for the same failures. */
    static final int DIRECTORY_IN_USE = 3;

    static final int DIRECTORY_UNUSABLE = 4;
    static final int DISK_FULL = 8;

    private final int exitStatus;

    StartupFailedException(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    int exitStatus() {
        return exitStatus;
    }
}
