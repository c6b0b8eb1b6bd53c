package io.mq.core.error;

import java.net.http.HttpClient;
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
    public static boolean contains(Class<?> library) {
        return library.getClassLoader() == Deployment.class.getClassLoader();
    }

    /**
     * Closes an HTTP client's connections and ends its thread. The JDK does so once the client is unreachable, but the
     * client's own thread can keep it reachable through this application's classes.
     */
    public static void stop(HttpClient client) {
        try {
            HttpClient.class.getMethod("shutdownNow").invoke(client);
        } catch (ReflectiveOperationException e) {
            // Before Java 21, only an interrupt ends the thread. The client's description ends with its number.
            String name = client.toString().replaceFirst(".*\\((\\d+)\\)", "HttpClient-$1-SelectorManager");
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals(name))
                    .forEach(Thread::interrupt);
        }
    }

    /**
     * Starts the JDK's thread for the timeouts of futures. That thread never ends, and keeps its creator's context class
     * loader, inheritable thread-local values and the classes on the creator's stack. So a thread of the common pool
     * creates it here, with only JDK code on its stack.
     */
    public static void startTimeoutThread() {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<Void> trigger = new CompletableFuture<>();
        var unused = trigger.thenRunAsync(
                started::countDown, CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run));
        Runnable submit = () -> {
            var unusedToo = trigger.completeAsync(() -> null, ForkJoinPool.commonPool());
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
