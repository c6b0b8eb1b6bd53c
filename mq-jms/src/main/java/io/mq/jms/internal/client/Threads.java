package io.mq.jms.internal.client;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Creates the provider's threads, which are all daemon threads, and waits for their work. */
public final class Threads {
    private static final int IDLE_SECONDS = 10;

    private Threads() {}

    /** Returns a factory whose threads have the caller's context class loader, whichever thread starts them. */
    public static ThreadFactory named(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.setContextClassLoader(loader);
            return thread;
        };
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
    public static ExecutorService serial(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                named(name),
                new ThreadPoolExecutor.DiscardPolicy());
    }
}
