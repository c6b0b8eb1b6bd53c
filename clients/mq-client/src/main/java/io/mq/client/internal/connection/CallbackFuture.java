package io.mq.client.internal.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The type of future that the client returns to the application. It normally completes on a callback thread, but a
 * callback can still block on it without deadlocking.
 *
 * <p>Suppose that a send callback calls {@code producer.send(m).join()}. The task that would complete the new future is
 * queued behind the running callback, so a plain future would never complete. In a callback, {@code join} and
 * {@code get} therefore wait only until the event loop has the result, and then complete the future in the calling
 * thread. Derived futures, such as those from {@code thenApply}, do the same.
 */
public abstract class CallbackFuture<T> extends CompletableFuture<T> {

    /**
     * Returns an internal future that the event loop completes when the operation's result may be available. A blocked
     * callback waits for that future, and then calls {@link #completeIfResolved}.
     */
    public abstract CompletableFuture<?> resolved();

    /** Completes the {@link #root} future in the calling thread, if the event loop already has the result. */
    public abstract void completeIfResolved();

    /**
     * Returns the future that the client returned to the application. For example, the root of {@code f.thenApply(g)}
     * is {@code f}.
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
