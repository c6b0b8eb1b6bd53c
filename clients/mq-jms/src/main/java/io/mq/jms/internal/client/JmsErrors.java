package io.mq.jms.internal.client;

import io.mq.client.MqException;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.TransactionRolledBackException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Maps the client's errors to the specification's exceptions. The error code is mq's reason. */
public final class JmsErrors {
    private JmsErrors() {}

    public static JMSException of(Throwable failure) {
        if (failure instanceof CompletionException || failure instanceof ExecutionException) {
            return of(failure.getCause());
        }
        if (failure instanceof JMSException mapped) {
            return mapped;
        }
        if (failure instanceof MqException refused) {
            return linked(map(refused), refused);
        }
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            return linked(
                    new JMSException("the thread was interrupted; a request in progress may still take effect"),
                    failure);
        }
        if (failure instanceof TimeoutException) {
            return linked(
                    new JMSException(
                            "the server did not respond in time; the request may still take effect",
                            MqException.OUTCOME_UNKNOWN),
                    failure);
        }
        return linked(
                failure instanceof java.lang.IllegalStateException
                        ? new IllegalStateException(failure.getMessage())
                        : new JMSException(failure.getMessage()),
                failure);
    }

    private static JMSException map(MqException failure) {
        String text = failure.getMessage();
        String code = codeOf(failure);
        String field = failure.metadata().getOrDefault("field", "");
        return switch (code) {
            case "UNAUTHENTICATED", "PERMISSION_DENIED" -> new JMSSecurityException(text, code);
            case "TOPIC_NOT_FOUND",
                    "TOPIC_DELETED",
                    "TOPIC_EXISTS",
                    "GROUP_NOT_FOUND",
                    "INVALID_NAME",
                    "NOT_OWNER",
                    "WRONG_ACK_MODE" -> new InvalidDestinationException(text, code);
            case "CLIENT_ID_IN_USE" -> new InvalidClientIDException(text, code);
            case "LIMIT_REACHED",
                    "BROKER_BUSY",
                    "DISK_FULL",
                    "QUOTA_EXCEEDED",
                    "BUFFER_FULL",
                    "MESSAGE_TOO_LARGE",
                    "HEADERS_TOO_LARGE",
                    "RESOURCE_EXHAUSTED",
                    "TRANSACTION_TOO_LARGE" -> new ResourceAllocationException(text, code);
            case "CLIENT_CLOSED", "CONNECTION_LOST", "SUBSCRIPTION_IN_USE" -> new IllegalStateException(text, code);
            case "TRANSACTION_ROLLED_BACK", "TRANSACTION_TIMEOUT" -> new TransactionRolledBackException(text, code);
            default ->
                field.endsWith("selector") || field.endsWith("filter")
                        ? new InvalidSelectorException(text, code)
                        : new JMSException(text, code);
        };
    }

    private static String codeOf(MqException failure) {
        if (failure.isOutcomeUnknown()) {
            return MqException.OUTCOME_UNKNOWN;
        }
        return failure.reason().isEmpty() ? failure.code().name() : failure.reason();
    }

    /** Maps a failed commit. It is reported as rolled back only if that is certain. */
    public static JMSException ofCommit(MqException failure) {
        return failure.isOutcomeUnknown()
                ? of(failure)
                : linked(
                        new TransactionRolledBackException(
                                "the transaction was rolled back: " + failure.getMessage(), codeOf(failure)),
                        failure);
    }

    static JMSException linked(JMSException exception, Throwable cause) {
        exception.initCause(cause);
        if (cause instanceof Exception linked) {
            exception.setLinkedException(linked);
        }
        return exception;
    }

    public static IllegalStateException closed(String what) {
        return new IllegalStateException("the " + what + " is closed; create a new one");
    }

    /** Calls the client, and maps its errors. */
    public static <T> T call(Supplier<T> call) throws JMSException {
        try {
            return call.get();
        } catch (MqException | IllegalArgumentException | java.lang.IllegalStateException e) {
            throw of(e);
        }
    }

    public static void run(Runnable call) throws JMSException {
        call(() -> {
            call.run();
            return null;
        });
    }

    /** Waits for a future that has a deadline of its own. */
    public static <T> T await(Future<T> future) throws JMSException {
        try {
            return future.get();
        } catch (InterruptedException | ExecutionException e) {
            throw of(e);
        }
    }
}
