package io.mq.core.broker;

import io.mq.core.command.BarrierCommand;
import io.mq.core.error.Attempts;
import io.mq.core.error.Reason;
import io.mq.core.journal.Journal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until this node has applied everything that was committed in a shard before it was asked, by having one more
 * command committed: no belief about who leads has a part in it. Whoever asks while one is under way shares the next.
 *
 * <p>Safe for use by any thread.
 */
final class Barriers {

    private final Journal journal;

    /** Guarded by {@code this}. */
    private boolean isUnderWay;

    /** Guarded by {@code this}. Begins when the current one ends; null where nobody waits for it. */
    private CompletableFuture<Void> next;

    Barriers(Journal journal) {
        this.journal = journal;
    }

    /**
     * Tries again, for some seconds, where nobody knows what has become of one, as when the leader changes: nothing hangs
     * on it.
     *
     * @return fails with {@link Reason#NOT_LEADER} where the shard commits nothing
     */
    CompletableFuture<Void> pass() {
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

    /** Called without the lock: whoever waits may take locks of their own, under which others ask for a barrier. */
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
