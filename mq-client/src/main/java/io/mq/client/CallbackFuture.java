package io.mq.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that is completed on a callback thread, and that a callback can wait for without a deadlock.
 *
 * <p>The task that would complete the future may be queued behind the very callback that waits for it. So a callback waits
 * for the client's loop to learn the result instead, and then completes the future itself. Dependent stages do the same.
 */
abstract class CallbackFuture<T> extends CompletableFuture<T> {

    /** Completes on the client's loop when {@link #completeIfResolved} is worth calling. */
    abstract CompletableFuture<?> resolved();

    /** Completes the client's future in the calling thread, if the loop has its result. */
    abstract void completeIfResolved();

    /** The future that the client returned: this one, or the one that this stage depends on. */
    CallbackFuture<?> root() {
        return this;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new Stage<>(root());
    }

    @Override
    public T join() {
        while (mustComplete()) {
            progress().join();
            completeIfResolved();
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        while (mustComplete()) {
            progress().get();
            completeIfResolved();
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + unit.toNanos(timeout);
        while (mustComplete()) {
            progress().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            completeIfResolved();
        }
        return super.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private boolean mustComplete() {
        return !isDone() && !root().isDone() && Callbacks.isCurrent();
    }

    /** Also ends the wait when the application cancels or completes this future. */
    private CompletableFuture<?> progress() {
        return anyOf(this, resolved()).exceptionally(failure -> null);
    }

    private static final class Stage<U> extends CallbackFuture<U> {

        private final CallbackFuture<?> root;

        Stage(CallbackFuture<?> root) {
            this.root = root;
        }

        @Override
        CallbackFuture<?> root() {
            return root;
        }

        @Override
        CompletableFuture<?> resolved() {
            return root.resolved();
        }

        @Override
        void completeIfResolved() {
            root.completeIfResolved();
        }
    }
}
