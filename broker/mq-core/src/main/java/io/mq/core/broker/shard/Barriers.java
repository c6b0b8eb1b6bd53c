package io.mq.core.broker.shard;

import io.mq.core.command.BarrierCommand;
import io.mq.core.error.Attempts;
import io.mq.core.error.Reason;
import io.mq.core.journal.Journal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides read barriers for one shard, which let a caller wait until the local replica is up to date. A barrier
 * completes once this node has applied every command that was committed before the barrier was requested.
 *
 * <p>A barrier works by committing a no-op command, so it is correct even if this node has missed a leader change. Only
 * one barrier is in flight at a time, and all callers that arrive meanwhile share the next barrier. Thread-safe.
 */
public final class Barriers {

    private final Journal journal;

    /** Guarded by {@code this}. */
    private boolean isInFlight;

    /**
     * The barrier that starts when the current one completes, or null if no caller needs one. Guarded by {@code this}.
     */
    private CompletableFuture<Void> next;

    public Barriers(Journal journal) {
        this.journal = journal;
    }

    /**
     * Returns a future that completes when the local replica has caught up. If the barrier command fails, for example
     * during a leader change, it is retried for a few seconds. Retrying is safe because the command has no side
     * effects.
     *
     * @return a future that fails with {@link Reason#NOT_LEADER} if the shard cannot commit
     */
    public CompletableFuture<Void> pass() {
        return Attempts.of(this::passOnce, failure -> true);
    }

    private CompletableFuture<Void> passOnce() {
        synchronized (this) {
            if (isInFlight) {
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            isInFlight = true;
        }
        CompletableFuture<Void> passed = new CompletableFuture<>();
        begin(passed);
        return passed;
    }

    /**
     * Submits a barrier command. The caller must not hold this object's lock, because the future's callbacks may run on
     * the calling thread and take other locks. That could deadlock with a thread that holds one of those locks and
     * requests a barrier.
     */
    private void begin(CompletableFuture<Void> passed) {
        var _ = journal.submit(new BarrierCommand()).whenComplete((done, failure) -> {
            takeNext().ifPresent(this::begin);
            if (failure == null) {
                passed.complete(null);
            } else {
                passed.completeExceptionally(failure);
            }
        });
    }

    private synchronized Optional<CompletableFuture<Void>> takeNext() {
        Optional<CompletableFuture<Void>> waiting = Optional.ofNullable(next);
        next = null;
        isInFlight = waiting.isPresent();
        return waiting;
    }
}
