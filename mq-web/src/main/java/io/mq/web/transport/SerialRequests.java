package io.mq.web.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Runs an expensive step for one request at a time, in order of arrival. Waiting requests hold no thread. If they
 * waited on a lock instead, they could occupy all HTTP worker threads and block even health checks.
 *
 * <p>Thread-safe.
 */
public final class SerialRequests {

    /** Limits the number of waiting requests, because each takes about 30 KiB in the servlet container. */
    static final int WAITING_MAX = 128;

    private final Semaphore permits = new Semaphore(WAITING_MAX);

    /** Completes when the most recently submitted step has finished. Guarded by {@code this}. */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    /**
     * Runs the step on the executor after all earlier steps.
     *
     * @param responding completes when the response is rendered. The next step then starts, because writing may block.
     * @throws io.mq.core.error.BrokerException {@code BROKER_BUSY} if too many requests are waiting
     */
    public synchronized <T> CompletionStage<T> submit(
            Supplier<T> step, Executor executor, CompletionStage<Void> responding) {
        if (!permits.tryAcquire()) {
            throw HttpLimit.SERIAL_REQUESTS.refusal(WAITING_MAX);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        last = last.thenRunAsync(
                        () -> {
                            // Run the step on this thread. Completing the future also makes JAX-RS render the response
                            // on this
                            // thread, so the next step waits for that work too.
                            var _ = result.completeAsync(step, Runnable::run);
                            permits.release();
                        },
                        executor)
                .applyToEither(responding, done -> null);
        return result;
    }
}
