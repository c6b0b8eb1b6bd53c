package io.mq.cluster.thread;

import io.mq.core.error.Deadlines;
import io.mq.core.task.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Creates and stops the thread pools of a cluster node. */
public final class ClusterThreads {

    private static final long IDLE_SECONDS = 10;

    private ClusterThreads() {}

    /** Returns an executor for rare tasks, which keeps no thread and need not be stopped. */
    public static Executor threadPerTask(String name) {
        return task -> DaemonThreads.named(name).newThread(task).start();
    }

    /**
     * Creates a bounded executor. Idle threads exit, and tasks are rejected while {@code waitingMax} tasks are queued.
     */
    public static ExecutorService boundedPool(String name, int threads, int waitingMax) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                DaemonThreads.named(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /**
     * Runs a task on the executor and returns a future for its result.
     *
     * @param refusal supplies the exception that fails the future if the executor rejects the task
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

    /**
     * Shuts down the executor and waits for its tasks, up to the timeout. Tasks are not interrupted, because they may
     * be writing to a file.
     */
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
