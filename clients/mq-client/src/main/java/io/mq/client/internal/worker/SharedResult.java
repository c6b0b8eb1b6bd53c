package io.mq.client.internal.worker;

import io.mq.client.MqException;
import java.util.concurrent.CompletableFuture;

/** Completes a future when several settlements have all been answered. Confined to the event loop. */
final class SharedResult {
    private final CompletableFuture<Void> future;
    private int unanswered;
    private MqException firstFailure;

    SharedResult(CompletableFuture<Void> future, int settlements) {
        this.future = future;
        this.unanswered = settlements;
    }

    /** Records one answer. The failure is null if the settlement has succeeded. */
    void answered(MqException failure) {
        firstFailure = firstFailure == null ? failure : firstFailure;
        if (--unanswered > 0) {
            return;
        }
        if (firstFailure == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(firstFailure);
        }
    }
}
