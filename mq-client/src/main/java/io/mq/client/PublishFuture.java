package io.mq.client;

import java.util.concurrent.CompletableFuture;

/** The future of one message. It is also that message's callback, which saves an object per message. */
final class PublishFuture extends CallbackFuture<Published> implements SendCallback {

    /** Written before {@link #outcome} and read after it, so that no outcome is paired with an older index. */
    private int index;

    private volatile CompletableFuture<PendingBatch.Outcome> outcome;

    /** The message is now part of a batch: first when it is sent, and again whenever that batch is split. */
    void placeIn(CompletableFuture<PendingBatch.Outcome> batchOutcome, int indexInBatch) {
        index = indexInBatch;
        outcome = batchOutcome;
    }

    @Override
    CompletableFuture<?> resolved() {
        return outcome;
    }

    @Override
    void completeIfResolved() {
        outcome.getNow(PendingBatch.Outcome.NONE).report(index, this);
    }

    @Override
    public void completed(Published published, MqException failure) {
        if (failure == null) {
            complete(published);
        } else {
            completeExceptionally(failure);
        }
    }
}
