package io.mq.client.internal.connection;

import io.mq.client.MqClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates pools of threads for code that may block. Threads start on demand and exit when they are idle.
 *
 * @param factory the application's thread factory, or null for daemon threads
 */
record ThreadPools(ThreadFactory factory) {

    private static final Logger LOG = System.getLogger(MqClient.class.getName());
    private static final int IDLE_SECONDS = 10;

    /** Creates a pool with no thread limit. The caller must limit the number of concurrent tasks. */
    ExecutorService onDemand(String name) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), named(name));
    }

    ThreadPoolExecutor upTo(int threads, String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    private ThreadFactory named(String name) {
        return task -> {
            if (factory != null) {
                try {
                    return Objects.requireNonNull(factory.newThread(task), "the factory returned no thread");
                } catch (RuntimeException e) {
                    // A container stops its factory during undeployment, when futures must still complete.
                    LOG.log(Level.WARNING, "The thread factory failed; using a daemon thread instead: " + e);
                }
            }
            return Thread.ofPlatform().name(name).daemon().unstarted(task);
        };
    }
}
