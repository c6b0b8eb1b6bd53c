package io.mq.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Runs actions in parallel to save test time. Meant for actions that mostly wait, such as stopping nodes. */
public final class InParallel {

    private InParallel() {}

    @FunctionalInterface
    public interface Action<T> {
        void run(T item) throws IOException;
    }

    /** Runs the action for each item on a thread of its own, waits for all, and throws if any has failed. */
    public static <T> void forEach(Collection<T> items, Action<T> action) {
        CompletableFuture.allOf(items.stream()
                        .map(item ->
                                CompletableFuture.runAsync(() -> run(action, item), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static <T> void run(Action<T> action, T item) {
        try {
            action.run(item);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
