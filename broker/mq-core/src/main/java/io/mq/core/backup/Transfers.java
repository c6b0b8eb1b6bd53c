package io.mq.core.backup;

import io.mq.core.task.DaemonThreads;
import java.io.IOException;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Runs a few calls to the object store at a time, which hides the latency of each. */
public final class Transfers {

    private static final int THREADS = 4;

    /** Transfers one item. */
    @FunctionalInterface
    public interface Transfer<T> {
        void run(T item) throws IOException;
    }

    private Transfers() {}

    /** Transfers all items. After a failure, waits for the running transfers, and throws the first exception. */
    public static <T> void forEach(Collection<T> items, Transfer<T> transfer) throws IOException {
        Queue<T> remaining = new ConcurrentLinkedQueue<>(items);
        AtomicReference<Exception> failure = new AtomicReference<>();
        Runnable worker = () -> {
            try {
                for (T item; failure.get() == null && (item = remaining.poll()) != null; ) {
                    transfer.run(item);
                }
            } catch (IOException | RuntimeException e) {
                failure.compareAndSet(null, e);
            }
        };
        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(worker, Transfers::startThread))
                        .limit(Math.min(THREADS, items.size()))
                        .toArray(CompletableFuture[]::new))
                .join();
        if (failure.get() instanceof IOException e) {
            throw e;
        }
        if (failure.get() instanceof RuntimeException e) {
            throw e;
        }
    }

    private static void startThread(Runnable worker) {
        DaemonThreads.named("mq-snapshot-transfer").newThread(worker).start();
    }
}
