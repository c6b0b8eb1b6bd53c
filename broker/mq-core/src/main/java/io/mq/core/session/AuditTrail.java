package io.mq.core.session;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.error.TokenText;
import io.mq.core.session.Audit.Event;
import io.mq.core.session.Audit.Outcome;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes the audit events of one caller. */
final class AuditTrail {

    private static final int OBJECT_CHARS_MAX = 500;

    /** Enough for the old and new values of all settings of a topic or group. */
    static final int DETAIL_CHARS_MAX = 2_000;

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
        add(user, action, object, Outcome.REFUSED, Detail.EMPTY);
    }

    /** Runs a change whose detail is known beforehand, and records its outcome. */
    <T> CompletableFuture<T> change(
            String user, String action, String object, Detail detail, Supplier<CompletableFuture<T>> change) {
        return change(user, action, object, detail, change, result -> detail);
    }

    /**
     * Runs a change and records its outcome.
     *
     * @param attempted recorded with the error if the change fails, since its outcome may be unknown
     * @param done what the change did. If that is empty, nothing changed, and no event is recorded.
     */
    <T> CompletableFuture<T> change(
            String user,
            String action,
            String object,
            Detail attempted,
            Supplier<CompletableFuture<T>> change,
            Function<? super T, Detail> done) {
        Consumer<Throwable> failed = failure ->
                add(user, action, object, Outcome.FAILED, attempted.and("error", describe(Failures.cause(failure))));
        CompletableFuture<T> result;
        try {
            result = change.get();
        } catch (RuntimeException e) {
            failed.accept(e);
            throw e;
        }
        return result.whenComplete((value, failure) -> {
            if (failure != null) {
                failed.accept(failure);
                return;
            }
            Detail detail = done.apply(value);
            if (!detail.isEmpty()) {
                add(user, action, object, Outcome.DONE, detail);
            }
        });
    }

    /** The message about an invalid field may quote its value, which can be a header value or a secret. */
    private static String describe(Throwable failure) {
        return failure instanceof BrokerException refusal && refusal.reason() == Reason.INVALID_FIELD
                ? "invalid " + refusal.metadata().getOrDefault("field", "request")
                : failure.getMessage();
    }

    void add(String user, String action, String object, Outcome outcome, Detail detail) {
        audit.add(new Event(
                clock.instant(),
                user,
                address,
                action,
                Detail.shortened(TokenText.hidden(object), OBJECT_CHARS_MAX),
                outcome,
                Detail.shortened(TokenText.hidden(detail.toString()), DETAIL_CHARS_MAX)));
    }
}
