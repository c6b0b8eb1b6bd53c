package io.mq.core.error;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/** Helps a server to unload mq's classes after an undeployment, without stopping anything that the server shares. */
public final class Deployment {

    /** How long a start waits for the common pool, which other applications may be occupying. */
    private static final long COMMON_POOL_WAIT_SECONDS = 2;

    private Deployment() {}

    /** Returns true if a library's class comes from mq's archive, and false if the server shares its own copy. */
    @SuppressWarnings("ReferenceEquality") // A class loader is an identity.
    public static boolean contains(Class<?> library) {
        return library.getClassLoader() == Deployment.class.getClassLoader();
    }

    /**
     * Starts the JDK's thread for the timeouts of futures. That thread never ends, and keeps its creator's context class
     * loader and inheritable thread-local values. So a thread of the common pool creates it here.
     */
    public static void startTimeoutThread() {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Void> trigger = new CompletableFuture<>();
        var _ = trigger.thenRunAsync(
                started::countDown, CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run));
        Runnable submit = () -> {
            var _ = trigger.completeAsync(() -> null, ForkJoinPool.commonPool());
        };
        // The pool may start a worker, which must not inherit the deploying thread's thread-local values.
        new Thread(null, submit, "mq-deployment", 0, false).start();
        try {
            started.await(COMMON_POOL_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
