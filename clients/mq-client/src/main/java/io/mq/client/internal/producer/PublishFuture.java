package io.mq.client.internal.producer;

import io.mq.client.MqException;
import io.mq.client.Published;
import io.mq.client.SendCallback;
import io.mq.client.internal.connection.CallbackFuture;
import java.util.concurrent.CompletableFuture;

/** The future for one sent message. It also serves as the message's callback, which saves an allocation per message. */
public final class PublishFuture extends CallbackFuture<Published> implements SendCallback {

    /**
     * The message's index in its batch. Splitting the batch changes both this field and the volatile {@link #outcome}.
     * This field is written first and read last, so a thread that sees the new outcome also sees the new index.
     */
    private int index;

    private volatile CompletableFuture<PendingBatch.Outcome> outcome;

    /** Links this future to its batch. Called when the message is sent, and again whenever its batch is split. */
    void placeIn(CompletableFuture<PendingBatch.Outcome> batchOutcome, int indexInBatch) {
        index = indexInBatch;
        outcome = batchOutcome;
    }

    @Override
    public CompletableFuture<?> resolved() {
        return outcome;
    }

    @Override
    public void completeIfResolved() {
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
