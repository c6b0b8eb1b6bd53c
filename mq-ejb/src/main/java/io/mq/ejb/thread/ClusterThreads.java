package io.mq.ejb.thread;

import io.mq.core.error.Deadlines;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** How the threads of a cluster's node begin and end. */
public final class ClusterThreads {

    private static final long IDLE_SECONDS = 10;

    private ClusterThreads() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** An executor that ends threads which have nothing to do, and rejects tasks while too many wait. */
    public static ExecutorService few(String name, int threads, int waitingMax) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), named(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /**
     * Has something worked out.
     *
     * @param refusal what the answer fails with where the executor takes no more
     */
    public static <T> CompletableFuture<T> call(Executor executor, Callable<T> task, Supplier<Exception> refusal) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    answer.complete(task.call());
                } catch (Exception e) {
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(refusal.get());
        }
        return answer;
    }

    /** Lets what is running end, for so long, without interrupting it: it may be writing to a file. */
    public static void stop(ExecutorService executor, long seconds) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(seconds, TimeUnit.SECONDS)) {
                Deadlines.logMissed("stopping the cluster's threads", Duration.ofSeconds(seconds));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
