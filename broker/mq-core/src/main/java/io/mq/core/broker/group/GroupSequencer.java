package io.mq.core.broker.group;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Runs the seeks, deletions and other changes of a consumer group one at a time, and delays the group's offset commits
 * while a change is running. Without this ordering, a commit could pass validation just before a seek, reach the
 * journal just after the seek, and undo it.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GroupSequencer {

    private final Map<String, CompletableFuture<?>> changes = new ConcurrentHashMap<>();

    /**
     * Runs an offset commit. If a seek or another change is running for the group, the commit waits for it.
     *
     * @param submission validates and submits the commit. If it runs immediately, its exceptions are thrown to the
     *     caller; otherwise they fail the future
     */
    public <R> CompletableFuture<R> commit(String group, Supplier<CompletableFuture<R>> submission) {
        return submit(group, submission, false);
    }

    /**
     * Runs a change to a group's offsets. Later commits and changes wait until it completes.
     *
     * @param submission submits the change and returns a future that completes when the group's members have been
     *     notified
     */
    public <R> CompletableFuture<R> change(String group, Supplier<CompletableFuture<R>> submission) {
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
