package io.mq.core.error;

/** Thrown when the node cannot start. The message is one sentence that gives the operator the cause and the fix. */
public final class StartupException extends RuntimeException {

    private final StartupFailure failure;

    public StartupException(StartupFailure failure, String message) {
        super(message);
        this.failure = failure;
    }

    public StartupException(StartupFailure failure, String message, Throwable cause) {
        super(message, cause);
        this.failure = failure;
    }

    public StartupFailure failure() {
        return failure;
    }
}
