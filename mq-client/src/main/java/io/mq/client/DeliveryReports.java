package io.mq.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells the application what became of its messages, one batch after the other, and gives back the room that they took.
 *
 * <p>Confined to the loop; the application's code runs on its own executor.
 */
final class DeliveryReports {

    private final BufferBudget budget;
    private final Executor callbacks;
    private volatile Thread reporting;

    DeliveryReports(BufferBudget budget, Callbacks callbacks) {
        this.budget = budget;
        this.callbacks = callbacks.serial();
    }

    /** @param durability empty where the server does not say */
    void stored(
            PendingBatch batch, int partition, long baseOffset, Optional<Durability> durability, boolean duplicate) {
        report(
                batch,
                (index, callback) ->
                        callback.completed(new Published(partition, baseOffset + index, durability, duplicate), null));
    }

    void failed(PendingBatch batch, MqException why) {
        report(batch, (index, callback) -> callback.completed(null, why));
    }

    private void report(PendingBatch batch, PendingBatch.Outcome outcome) {
        budget.giveBack(batch.budgetBytes());
        batch.resolve(outcome);
        callbacks.execute(() -> {
            reporting = Thread.currentThread();
            batch.runCallbacks();
            reporting = null;
        });
    }

    /** Whether the calling thread is running one of these callbacks. Safe for use by any thread. */
    boolean isCurrent() {
        return reporting == Thread.currentThread();
    }

    /** Completes {@code told} when the application has been told of these batches, and of all before. */
    void whenTold(List<PendingBatch> unresolved, CompletableFuture<Void> told) {
        AtomicInteger left = new AtomicInteger(unresolved.size() + 1);
        Runnable one = () -> {
            if (left.decrementAndGet() == 0) {
                told.complete(null);
            }
        };
        unresolved.forEach(batch -> batch.onEnd(one));
        // Runs after the callbacks of the batches that were resolved just before.
        callbacks.execute(one);
    }
}
