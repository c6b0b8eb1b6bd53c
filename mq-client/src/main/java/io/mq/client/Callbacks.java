package io.mq.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Decides where the application's code runs.
 *
 * <p>By default each producer, consumer and worker has its own allowance of threads from a pool that grows on demand, so
 * a callback that blocks delays only its owner. An executor that the application supplies replaces the pool.
 *
 * <p>Safe for use by any thread.
 */
final class Callbacks {

    /** Partitions of one consumer whose listener runs at the same time. */
    private static final int LISTENER_THREADS_MAX =
            Math.max(4, Runtime.getRuntime().availableProcessors());

    /** Enough that a few blocked continuations delay no other call, and few enough for a burst of responses. */
    private static final int RESPONSE_THREADS_MAX = 32;

    private static final ThreadLocal<Boolean> IS_CALLBACK = ThreadLocal.withInitial(() -> false);

    /** Null if the application supplies the executor. */
    private final ExecutorService pool;

    private final Executor executor;
    private final Executor responses;

    /** @param supplied the application's executor, or null */
    Callbacks(Executor supplied) {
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

    /** Whether the calling thread is running a callback or listener. */
    static boolean isCurrent() {
        return IS_CALLBACK.get();
    }

    private Executor limited(int threadsMax) {
        if (pool == null) {
            return executor;
        }
        Executor limited = new LimitedExecutor(executor, threadsMax);
        return task -> limited.execute(() -> {
            // The previous task on this thread may have left an interrupt behind.
            Thread.interrupted();
            task.run();
        });
    }

    /** Returns a new executor that runs its tasks one after the other. */
    Executor serial() {
        return new LimitedExecutor(executor, 1);
    }

    /** Returns a new executor for the listener of one consumer. */
    Executor forListener() {
        return limited(LISTENER_THREADS_MAX);
    }

    /**
     * Returns a future for the application that completes like an internal one, but on a callback thread. Its failure is an
     * {@link MqException}.
     */
    <T> CompletableFuture<T> expose(CompletableFuture<T> internal) {
        CallbackFuture<T> exposed = new CallbackFuture<>() {
            @Override
            CompletableFuture<?> resolved() {
                return internal;
            }

            @Override
            void completeIfResolved() {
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

    void close() {
        if (pool != null) {
            pool.shutdown();
        }
    }
}
