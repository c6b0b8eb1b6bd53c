package io.mq.client.internal.connection;

import io.mq.client.internal.support.DaemonThreads;
import io.mq.client.internal.support.Errors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Provides the executors that run the application's callbacks and listeners.
 *
 * <p>By default, the executors share a thread pool that grows on demand. Each producer, consumer and worker has its own
 * thread limit, so a blocking callback delays only its owner. If the application supplies an executor, that executor
 * replaces the pool.
 *
 * <p>Thread-safe.
 */
public final class Callbacks {

    /** The maximum number of partitions for which one consumer's listener runs concurrently. */
    private static final int LISTENER_THREADS_MAX =
            Math.max(4, Runtime.getRuntime().availableProcessors());

    /**
     * The maximum number of threads that complete response futures. The limit is high enough that a few blocking
     * continuations do not delay other calls. It also keeps a burst of responses from creating too many threads.
     */
    private static final int RESPONSE_THREADS_MAX = 32;

    private static final ThreadLocal<Boolean> IS_CALLBACK = ThreadLocal.withInitial(() -> false);

    /** The client's own callback thread pool, or null if the application supplied an executor. */
    private final ExecutorService pool;

    private final Executor executor;
    private final Executor responses;

    /**
     * Creates the executors.
     *
     * @param supplied the application's executor, or null to use the client's own pool
     */
    public Callbacks(Executor supplied) {
        pool = supplied == null ? DaemonThreads.onDemand("mq-client-callbacks") : null;
        Executor threads = supplied == null ? pool : supplied;
        executor = task -> threads.execute(() -> runAsCallback(task));
        responses = limited(RESPONSE_THREADS_MAX);
    }

    private static void runAsCallback(Runnable task) {
        boolean outer = IS_CALLBACK.get();
        IS_CALLBACK.set(true);
        try {
            task.run();
        } finally {
            IS_CALLBACK.set(outer);
        }
    }

    /** Returns whether the calling thread is running a callback or a listener. */
    static boolean isCurrent() {
        return IS_CALLBACK.get();
    }

    private Executor limited(int threadsMax) {
        if (pool == null) {
            return executor;
        }
        Executor limited = new LimitedExecutor(executor, threadsMax);
        return task -> limited.execute(() -> {
            // Clear any interrupt flag left by the previous task on this thread.
            Thread.interrupted();
            task.run();
        });
    }

    /** Returns a new executor that runs its tasks one at a time, in order. */
    public Executor serial() {
        return new LimitedExecutor(executor, 1);
    }

    /** Returns a new executor for the listener of one consumer. */
    public Executor forListener() {
        return limited(LISTENER_THREADS_MAX);
    }

    /**
     * Returns a future for the application that mirrors an internal future, but completes on a callback thread. Any
     * failure is converted to an {@code MqException}.
     */
    public <T> CompletableFuture<T> expose(CompletableFuture<T> internal) {
        CallbackFuture<T> exposed = new CallbackFuture<>() {
            @Override
            public CompletableFuture<?> resolved() {
                return internal;
            }

            @Override
            public void completeIfResolved() {
                if (internal.isDone()) {
                    CompletableFuture<Boolean> unused = internal.handle((value, failure) ->
                            failure == null ? complete(value) : completeExceptionally(Errors.of(failure)));
                }
            }
        };
        CompletableFuture<T> unused =
                internal.whenComplete((value, failure) -> responses.execute(exposed::completeIfResolved));
        return exposed;
    }

    public void close() {
        if (pool != null) {
            pool.shutdown();
        }
    }
}
