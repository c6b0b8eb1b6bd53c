package io.mq.core.session;

import io.mq.core.error.Failures;
import io.mq.core.session.Audit.Event;
import io.mq.core.session.Audit.Outcome;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Writes the audit events of one caller. */
final class AuditTrail {

    private static final int OBJECT_CHARS_MAX = 500;

    private final Audit audit;
    private final InstantSource clock;
    private final String address;

    AuditTrail(Audit audit, InstantSource clock, String address) {
        this.audit = audit;
        this.clock = clock;
        this.address = address;
    }

    Audit audit() {
        return audit;
    }

    String address() {
        return address;
    }

    void refused(String user, String action, String object) {
        add(user, action, object, Outcome.REFUSED, "");
    }

    /** Runs a change and records its outcome in the audit log. */
    <T> CompletableFuture<T> change(String user, String action, String object, Supplier<CompletableFuture<T>> change) {
        CompletableFuture<T> result;
        try {
            result = change.get();
        } catch (RuntimeException e) {
            add(user, action, object, Outcome.FAILED, e.getMessage());
            throw e;
        }
        return result.whenComplete((done, failure) -> {
            if (failure == null) {
                add(user, action, object, Outcome.DONE, "");
            } else {
                add(
                        user,
                        action,
                        object,
                        Outcome.FAILED,
                        Failures.cause(failure).getMessage());
            }
        });
    }

    void add(String user, String action, String object, Outcome outcome, String detail) {
        audit.add(new Event(clock.instant(), user, address, action, shortened(object), outcome, detail));
    }

    static String shortened(String text) {
        return text.length() <= OBJECT_CHARS_MAX ? text : text.substring(0, OBJECT_CHARS_MAX) + "…";
    }
}
