package io.mq.core.broker.group;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Serializes changes to a group's offsets, such as seeks and deletions, and holds back the group's commits while a
 * change is in progress. Otherwise a commit that was validated before a seek but journaled after it would undo the
 * seek.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GroupSequencer {

    private final Map<String, CompletableFuture<?>> changes = new ConcurrentHashMap<>();

    /**
     * Runs an offset commit as soon as no change is in progress for the group.
     *
     * @param submission validates and submits the commit. If it runs immediately, its exceptions are thrown to the
     *     caller; otherwise they fail the future
     */
    <R> CompletableFuture<R> commit(String group, Supplier<CompletableFuture<R>> submission) {
        return submit(group, submission, false);
    }

    /**
     * Runs a change to a group's offsets. Later commits and changes wait until it completes.
     *
     * @param submission submits the change and returns a future that completes when the group's members have been
     *     notified
     */
    <R> CompletableFuture<R> change(String group, Supplier<CompletableFuture<R>> submission) {
        return submit(group, submission, true)
                .whenComplete(
                        (done, failure) -> changes.computeIfPresent(group, (key, change) -> orNullIfDone(change)));
    }

    private <R> CompletableFuture<R> submit(
            String group, Supplier<CompletableFuture<R>> submission, boolean othersWait) {
        AtomicReference<CompletableFuture<R>> submitted = new AtomicReference<>();
        CompletableFuture<?> change = changes.compute(group, (key, pending) -> {
            if (pending != null && !pending.isDone()) {
                return pending;
            }
            submitted.set(submission.get());
            return othersWait ? submitted.get() : null;
        });
        return submitted.get() != null
                ? submitted.get()
                : change.handle((done, failure) -> null).thenCompose(ended -> submit(group, submission, othersWait));
    }

    private static CompletableFuture<?> orNullIfDone(CompletableFuture<?> change) {
        return change.isDone() ? null : change;
    }
}
