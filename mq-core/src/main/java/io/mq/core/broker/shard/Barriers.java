package io.mq.core.broker.shard;

import io.mq.core.command.BarrierCommand;
import io.mq.core.error.Attempts;
import io.mq.core.error.Reason;
import io.mq.core.journal.Journal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides read barriers for one shard. A barrier completes once this node has applied every command that was committed
 * before the barrier was requested.
 *
 * <p>A barrier commits a no-op command, so it is correct even if this node is wrong about who leads. Callers that
 * arrive while a barrier is in flight share the next barrier. Thread-safe.
 */
public final class Barriers {

    private final Journal journal;

    /** Guarded by {@code this}. */
    private boolean isUnderWay;

    /**
     * The barrier that starts when the current one completes, or null if no caller needs one. Guarded by {@code this}.
     */
    private CompletableFuture<Void> next;

    public Barriers(Journal journal) {
        this.journal = journal;
    }

    /**
     * Requests a barrier. A barrier has no side effects, so a failed attempt, for example during a leader change, is
     * retried for a few seconds.
     *
     * @return a future that fails with {@link Reason#NOT_LEADER} if the shard cannot commit
     */
    public CompletableFuture<Void> pass() {
        return Attempts.of(this::passOnce, failure -> true);
    }

    private CompletableFuture<Void> passOnce() {
        synchronized (this) {
            if (isUnderWay) {
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            isUnderWay = true;
        }
        CompletableFuture<Void> passed = new CompletableFuture<>();
        begin(passed);
        return passed;
    }

    /**
     * Submits a barrier command. Must be called without holding this object's lock. Otherwise a deadlock is possible: a
     * completion callback may wait for another lock, while that lock's holder is requesting a barrier.
     */
    private void begin(CompletableFuture<Void> passed) {
        var unused = journal.submit(new BarrierCommand()).whenComplete((done, failure) -> {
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
        isUnderWay = waiting.isPresent();
        return waiting;
    }
}
