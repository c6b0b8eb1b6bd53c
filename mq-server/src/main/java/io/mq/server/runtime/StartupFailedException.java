package io.mq.server.runtime;

/** Thrown when the node cannot start. Carries a message for the operator and the exit status of the process. */
public final class StartupFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    /** The exit status for failures that have no specific status. */
    public static final int INTERNAL = 1;

    public static final int BAD_OPTION = 2;

    /** This exit status and those below must match the statuses that the application reports for the same failures. */
    static final int DIRECTORY_IN_USE = 3;

    public static final int DIRECTORY_UNUSABLE = 4;
    public static final int DISK_FULL = 8;

    private final int exitStatus;

    public StartupFailedException(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    public int exitStatus() {
        return exitStatus;
    }
}
