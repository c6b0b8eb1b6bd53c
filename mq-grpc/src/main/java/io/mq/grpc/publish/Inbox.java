package io.mq.grpc.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Passes items from any thread to one consumer thread, in arrival order and in batches. For example, all results of one
 * group commit are handled by a single task.
 *
 * <p>Thread-safe.
 */
public final class Inbox<T> {

    private final Executor thread;
    private final Consumer<List<T>> consumer;

    /**
     * The items not yet consumed. Adding the first item submits a task that drains them all. Guarded by {@code this}.
     */
    private List<T> waiting = new ArrayList<>();

    Inbox(Executor thread, Consumer<List<T>> consumer) {
        this.thread = thread;
        this.consumer = consumer;
    }

    /**
     * Adds an item when the future completes.
     *
     * @param item creates the item; must be cheap, because it runs on the completing thread, which is often the
     *     journal's
     */
    <R> void addWhenDone(CompletionStage<R> future, BiFunction<R, Throwable, T> item) {
        var _ = future.whenComplete((result, failure) -> add(item.apply(result, failure)));
    }

    void add(T item) {
        boolean isFirst;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            waiting.add(item);
        }
        if (isFirst) {
            thread.execute(() -> consumer.accept(takeAll()));
        }
    }

    private synchronized List<T> takeAll() {
        List<T> all = waiting;
        waiting = new ArrayList<>();
        return all;
    }
}
