package io.mq.client.internal.producer;

import io.mq.client.Durability;
import io.mq.client.MqException;
import io.mq.client.Published;
import io.mq.client.internal.connection.Callbacks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reports the outcome of each published batch to the application's callbacks, and returns the batch's bytes to the
 * memory budget.
 *
 * <p>Confined to the event loop. The callbacks run one at a time on a callback thread.
 */
final class DeliveryReports {

    private final BufferBudget budget;
    private final Executor callbacks;
    private volatile Thread reporting;

    DeliveryReports(BufferBudget budget, Callbacks callbacks) {
        this.budget = budget;
        this.callbacks = callbacks.serial();
    }

    /**
     * Reports that the batch was stored.
     *
     * @param durability the durability achieved, or empty if the server did not report it
     */
    void stored(
            PendingBatch batch,
            int topicId,
            int partition,
            long baseOffset,
            Optional<Durability> durability,
            boolean duplicate) {
        report(
                batch,
                (index, callback) -> callback.completed(
                        new Published(partition, baseOffset + index, durability, duplicate, topicId), null));
    }

    /** Reports a batch whose messages each have their own result. */
    void stored(PendingBatch batch, List<Published> results) {
        report(batch, (index, callback) -> callback.completed(results.get(index), null));
    }

    void failed(PendingBatch batch, MqException why) {
        report(batch, (index, callback) -> callback.completed(null, why));
    }

    private void report(PendingBatch batch, PendingBatch.Outcome outcome) {
        budget.release(batch.budgetBytes());
        batch.resolve(outcome);
        callbacks.execute(() -> {
            reporting = Thread.currentThread();
            batch.runCallbacks();
            reporting = null;
        });
    }

    /** Returns whether the calling thread is running one of the send callbacks. Thread-safe. */
    boolean isCurrent() {
        return reporting == Thread.currentThread();
    }

    /**
     * Completes {@code reported} once two sets of send callbacks have run: those that are already queued, and those of
     * the {@code unresolved} batches, which are still waiting for a result.
     */
    void whenReported(List<PendingBatch> unresolved, CompletableFuture<Void> reported) {
        AtomicInteger left = new AtomicInteger(unresolved.size() + 1);
        Runnable countDown = () -> {
            if (left.decrementAndGet() == 0) {
                reported.complete(null);
            }
        };
        unresolved.forEach(batch -> batch.onEnd(countDown));
        // The executor is serial, so this runs after the callbacks that are already queued.
        callbacks.execute(countDown);
    }
}
