package io.mq.core.journal;

import io.mq.core.command.LogPosition;
import io.mq.core.error.BrokerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A queued function that reads the state between two group commits, with the future that receives its result. */
record View<T>(Function<LogPosition, T> view, CompletableFuture<T> future) implements Work {

    void run(LogPosition applied) {
        try {
            future.complete(view.apply(applied));
        } catch (RuntimeException | Error e) {
            future.completeExceptionally(e);
        }
    }

    @Override
    public void refuse(BrokerException answer) {
        future.completeExceptionally(answer);
    }
}
