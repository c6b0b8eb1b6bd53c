package io.mq.core.session;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** The audit log, which records changes, denied operations and failed sign-ins. */
@FunctionalInterface
public interface Audit {

    Audit NONE = event -> {};

    /** The outcome of an audited operation. */
    enum Outcome {
        DONE,
        /** Authentication or authorization failed. */
        REFUSED,
        /** The operation failed for another reason, or its outcome is unknown. */
        FAILED;

        /** Returns the lower-case name that appears in the audit log. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One audited operation.
     *
     * @param user empty for an anonymous caller
     * @param address the caller's network address
     * @param object the target of the operation, or empty
     * @param detail an explanation, or empty
     */
    record Event(
            Instant time, String user, String address, String action, String object, Outcome outcome, String detail) {}

    /** Records an event without blocking. */
    void add(Event event);

    /** Returns up to {@code eventsMax} of the most recent events, oldest first. Does not block. */
    default CompletableFuture<List<Event>> last(int eventsMax) {
        return CompletableFuture.completedFuture(List.of());
    }
}
