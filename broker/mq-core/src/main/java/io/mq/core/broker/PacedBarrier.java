package io.mq.core.broker;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A read barrier that even unauthenticated callers may request. Callers share barriers, a pause follows each barrier, and
 * both the wait and the number of waiting callers are bounded.
 *
 * <p>Thread-safe and non-blocking.
 */
final class PacedBarrier {

    /** The callers of one barrier. Each keeps its request in memory. */
    static final int WAITING_MAX = 512;

    private final Supplier<CompletableFuture<Void>> barrier;
    private final Executor afterPause;
    private final Duration timeout;

    /** Whether a barrier or its pause is in progress. Guarded by {@code this}, as are the fields below. */
    private boolean isBusy;

    /** The result of the next barrier, or null. If it times out before it starts, further callers fail at once. */
    private CompletableFuture<Boolean> next;

    private int waiting;

    PacedBarrier(Supplier<CompletableFuture<Void>> barrier, Executor afterPause, Duration timeout) {
        this.barrier = barrier;
        this.afterPause = afterPause;
        this.timeout = timeout;
    }

    /** Returns whether a barrier that started after this call has passed in time. The future never fails. */
    CompletableFuture<Boolean> tryPass() {
        CompletableFuture<Boolean> result;
        synchronized (this) {
            if (waiting == WAITING_MAX) {
                return CompletableFuture.completedFuture(false);
            }
            if (waiting++ == 0) {
                next = new CompletableFuture<Boolean>()
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            result = next;
            if (isBusy) {
                return result;
            }
            isBusy = true;
        }
        startNext();
        return result;
    }

    private void startNext() {
        CompletableFuture<Boolean> result;
        synchronized (this) {
            result = next;
            next = null;
            waiting = 0;
            isBusy = result != null;
        }
        if (result != null) {
            var _ = CompletableFuture.completedFuture(null)
                    .thenCompose(started -> barrier.get())
                    .whenComplete((done, failure) -> {
                        afterPause.execute(this::startNext);
                        result.complete(failure == null);
                    });
        }
    }
}
