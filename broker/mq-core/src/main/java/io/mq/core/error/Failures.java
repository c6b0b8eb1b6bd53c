package io.mq.core.error;

import java.util.concurrent.CompletionException;

/** Helper methods for the exceptions of failed futures. */
public final class Failures {

    private Failures() {}

    /**
     * Unwraps the {@link CompletionException} that a dependent future adds. Returns any other argument, including null,
     * unchanged.
     */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Returns whether a failure, which may be null, is a {@link BrokerException} with the given reason. */
    public static boolean hasReason(Throwable failure, Reason reason) {
        return cause(failure) instanceof BrokerException refusal && refusal.reason() == reason;
    }

    /**
     * Returns the {@link BrokerException} behind a failure. Any other exception is wrapped as {@link Reason#INTERNAL}.
     *
     * @param what the operation that failed, used as the message prefix when wrapping
     */
    public static BrokerException toBrokerException(Throwable failure, String what) {
        Throwable cause = cause(failure);
        return cause instanceof BrokerException refusal
                ? refusal
                : BrokerException.caused(Reason.INTERNAL, what + ": " + cause, cause);
    }
}
