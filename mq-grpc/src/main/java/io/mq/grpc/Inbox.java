package io.mq.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Hands what other threads bring to one thread, in the order of its arrival and as much at a time as there is: all answers
 * of a round of the journal cost one task.
 *
 * <p>Safe for use by any thread.
 */
final class Inbox<T> {

    private final Executor thread;
    private final Consumer<List<T>> taker;

    /** Guarded by {@code this}. Invariant: where it is not empty, a task that takes it is on its way. */
    private List<T> waiting = new ArrayList<>();

    Inbox(Executor thread, Consumer<List<T>> taker) {
        this.thread = thread;
        this.taker = taker;
    }

    /** @param item runs on the thread that completes the future, often the journal's, so it only wraps its arguments */
    <R> void addWhenDone(CompletionStage<R> future, BiFunction<R, Throwable, T> item) {
        var unused = future.whenComplete((result, failure) -> add(item.apply(result, failure)));
    }

    void add(T item) {
        boolean isFirst;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            waiting.add(item);
        }
        if (isFirst) {
            thread.execute(() -> taker.accept(takeAll()));
        }
    }

    private synchronized List<T> takeAll() {
        List<T> all = waiting;
        waiting = new ArrayList<>();
        return all;
    }
}
