package io.mq.client.internal.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that is completed on a callback thread, and that a callback can wait for without deadlocking.
 *
 * <p>The task that completes the future may be queued behind the callback that is waiting for it. To avoid that
 * deadlock, a waiting callback waits only until the event loop has the result, and then completes the future itself.
 * Dependent stages behave the same way.
 */
public abstract class CallbackFuture<T> extends CompletableFuture<T> {

    /**
     * Returns a future that the event loop completes when a result may be available for {@link #completeIfResolved}.
     */
    public abstract CompletableFuture<?> resolved();

    /** Completes the {@link #root} future in the calling thread, if the event loop already has the result. */
    public abstract void completeIfResolved();

    /**
     * Returns the future that the client originally returned. For a dependent stage, that is the start of its chain.
     */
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

    /**
     * Returns a future that completes when the event loop has a result, or when the application completes or cancels
     * this future.
     */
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
        public CompletableFuture<?> resolved() {
            return root.resolved();
        }

        @Override
        public void completeIfResolved() {
            root.completeIfResolved();
        }
    }
}
