package io.mq.core.session;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** Keeps who has changed something, and who was kept from it. */
@FunctionalInterface
public interface Audit {

    Audit NONE = event -> {};

    /** What became of an attempt. */
    enum Outcome {
        DONE,
        /** By the rules, or for want of the right credentials. */
        REFUSED,
        /** For another reason, or nobody knows whether it was done. */
        FAILED;

        /** As people read it. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One attempt.
     *
     * @param user empty for somebody who has not signed in
     * @param address where they are
     * @param object with which it was tried; empty for none
     * @param detail a sentence; empty for none
     */
    record Event(
            Instant time, String user, String address, String action, String object, Outcome outcome, String detail) {}

    /** Does not wait. */
    void add(Event event);

    /** The last events that are kept, at most so many, the oldest first. Does not wait. */
    default CompletableFuture<List<Event>> last(int eventsMax) {
        return CompletableFuture.completedFuture(List.of());
    }
}
