package io.mq.jms.internal.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Creates the provider's threads, which are all daemon threads, and waits for their work. */
public final class Threads {
    private static final int IDLE_SECONDS = 10;

    private Threads() {}

    /** Returns a factory whose threads have the caller's context class loader, whichever thread starts them. */
    public static ThreadFactory named(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(task);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    /**
     * Returns a factory for threads that may outlive the application that starts them. A thread would otherwise retain
     * that application through its context class loader and inherited thread locals.
     */
    public static ThreadFactory detached(String name) {
        return task -> {
            Thread thread = Thread.ofPlatform()
                    .name(name)
                    .daemon()
                    .inheritInheritableThreadLocals(false)
                    .unstarted(task);
            thread.setContextClassLoader(Threads.class.getClassLoader());
            return thread;
        };
    }

    /** Runs a task on a detached thread and waits for it, so that the threads that it starts are detached too. */
    static <T> T callDetached(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(
                            task,
                            work -> detached("mq-jms-start").newThread(work).start())
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Waits on a monitor that the caller holds until the condition is true. Keeps the thread's interrupt status. */
    public static void awaitUninterruptibly(Object monitor, BooleanSupplier condition) {
        boolean isInterrupted = false;
        while (!condition.getAsBoolean()) {
            try {
                monitor.wait();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns an executor that runs tasks in order, has no thread while idle, and drops tasks after its shutdown. */
    public static ExecutorService serial(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                threads,
                new ThreadPoolExecutor.DiscardPolicy());
    }
}
