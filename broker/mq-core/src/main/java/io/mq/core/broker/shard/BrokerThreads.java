package io.mq.core.broker.shard;

import io.mq.core.error.Deadlines;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.ReadPool;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pools of a broker. The broker creates its own threads because the application server interrupts its
 * managed threads at shutdown. If a thread is interrupted during file I/O, the JDK closes the file channel, which other
 * threads still need.
 *
 * @param delivery reads stored messages and delivers them to subscribers
 * @param maintenance runs maintenance tasks such as checkpoints, retention and scrubbing
 * @param sampler samples the statistics for the overview
 * @param schedules publishes repeating schedules, which must not wait for a checkpoint
 * @param search searches topics and queues, so that this does not delay consumers
 * @param tail serves requests that follow a topic's newest messages, so that searches do not delay these requests
 * @param repair repairs damaged segments; it may wait for the object store, so a shutdown does not wait for it
 * @param cleaner compacts segments; its thread starts when a topic is first compacted
 * @param fsyncs fsyncs partitions in parallel for a checkpoint; it has threads only under a heavy load
 * @param journalFiles preallocates journal files; it has its own thread because the journal writer may wait for it
 */
public record BrokerThreads(
        ExecutorService delivery,
        ScheduledExecutorService maintenance,
        ScheduledExecutorService sampler,
        ScheduledExecutorService schedules,
        ExecutorService search,
        ScheduledExecutorService tail,
        ScheduledExecutorService repair,
        ExecutorService cleaner,
        ExecutorService fsyncs,
        ExecutorService journalFiles,
        ThreadFactory journalWriter) {

    /**
     * Three threads, so that disk space checks still run while one thread takes a long checkpoint and another processes
     * a segment.
     */
    private static final int MAINTENANCE_THREADS = 3;

    /**
     * All searches share this many threads, which limits their total CPU use. The pool adds extra threads only to
     * read large batches.
     */
    private static final int SEARCH_THREADS = 2;

    private static final int FSYNC_THREADS = 8;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    public static BrokerThreads start(int deliveryThreads, MemoryAccount largeReads) {
        ScheduledThreadPoolExecutor maintenance =
                new ScheduledThreadPoolExecutor(MAINTENANCE_THREADS, named("mq-maintenance"));
        maintenance.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        maintenance.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        ThreadPoolExecutor fsyncs = new ThreadPoolExecutor(
                FSYNC_THREADS, FSYNC_THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), named("mq-fsync"));
        fsyncs.allowCoreThreadTimeOut(true);
        return new BrokerThreads(
                new ReadPool(deliveryThreads, named("mq-delivery"), largeReads),
                maintenance,
                Executors.newSingleThreadScheduledExecutor(named("mq-sampler")),
                Executors.newSingleThreadScheduledExecutor(named("mq-schedules")),
                new ReadPool(SEARCH_THREADS, named("mq-search"), largeReads),
                Executors.newSingleThreadScheduledExecutor(named("mq-tail")),
                Executors.newSingleThreadScheduledExecutor(named("mq-repair")),
                new ReadPool(1, named("mq-cleaner"), largeReads),
                fsyncs,
                Executors.newSingleThreadExecutor(named("mq-journal-files")),
                named("mq-journal"));
    }

    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name + "-", 1).daemon().factory();
    }

    /**
     * Stops the schedule, maintenance, cleaner, sampler, search and tail threads. Running tasks may finish, but periodic tasks are not
     * repeated.
     */
    public void stopMaintenance() {
        repair.shutdown();
        stop(schedules);
        stop(maintenance);
        stop(cleaner);
        stop(sampler);
        stop(search);
        stop(tail);
    }

    /** Stops all thread pools and waits for running tasks, without interrupting them. */
    public void stop() {
        stopMaintenance();
        stop(delivery);
        stop(fsyncs);
        stop(journalFiles);
    }

    /**
     * Shuts down an executor and waits for it, even if the caller is interrupted. The wait is necessary because the
     * running tasks use files that the caller is about to close.
     */
    private static void stop(ExecutorService executor) {
        executor.shutdown();
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        boolean wasInterrupted = false;
        for (boolean isWaiting = true; isWaiting; ) {
            try {
                if (!executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    Deadlines.logMissed("stopping the broker's threads", STOP_TIMEOUT);
                }
                isWaiting = false;
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
