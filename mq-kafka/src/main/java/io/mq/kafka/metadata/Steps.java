package io.mq.kafka.metadata;

import io.mq.kafka.api.Call;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serves the items of a request one at a time, so that each is checked against limits that include the earlier ones. */
public final class Steps {

    private Steps() {}

    /**
     * Returns the results in the order of the items. Both functions run on the call's worker.
     *
     * @param failed gives the result of an item whose step threw or failed
     */
    public static <T, R> CompletableFuture<List<R>> each(
            Call call,
            Collection<T> items,
            Function<T, CompletableFuture<R>> step,
            BiFunction<T, Throwable, R> failed) {
        List<R> results = new ArrayList<>();
        CompletableFuture<?> previous = CompletableFuture.completedFuture(null);
        for (T item : items) {
            previous = previous.thenComposeAsync(done -> step.apply(item), call.worker())
                    .handleAsync(
                            (result, failure) -> results.add(failure == null ? result : failed.apply(item, failure)),
                            call.worker());
        }
        return previous.thenApply(done -> results);
    }
}
