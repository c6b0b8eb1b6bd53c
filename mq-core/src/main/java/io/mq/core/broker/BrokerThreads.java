package io.mq.core.broker;

import io.mq.core.error.Deadlines;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.ReadPool;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * All threads of a broker. They are its own and not the container's, because a container interrupts its threads when it
 * stops, and an interrupt inside a file operation makes the JDK close the file for everyone.
 *
 * @param delivery read stored messages and hand them to subscribers
 * @param upkeep checkpoints, retention, scrubbing
 * @param sampler reads the figures of the overview
 * @param search searches topics, so that no consumer waits for that
 * @param tail follows the ends of topics, so that no tail waits for a search
 * @param journalFiles prepares the journal's files; on its own, since the writer may wait for it
 */
record BrokerThreads(
        ExecutorService delivery,
        ScheduledExecutorService upkeep,
        ScheduledExecutorService sampler,
        ExecutorService search,
        ScheduledExecutorService tail,
        ExecutorService journalFiles,
        ThreadFactory journalWriter) {

    /** One may be busy with a long checkpoint and one with a segment while the third watches the disk. */
    private static final int UPKEEP_THREADS = 3;

    /** Searches of small batches take no more processors than this, however many ask. */
    private static final int SEARCH_THREADS = 2;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    static BrokerThreads start(int deliveryThreads, MemoryAccount largeReads) {
        ScheduledThreadPoolExecutor upkeep = new ScheduledThreadPoolExecutor(UPKEEP_THREADS, named("mq-upkeep"));
        upkeep.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        upkeep.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        return new BrokerThreads(
                new ReadPool(deliveryThreads, named("mq-delivery"), largeReads),
                upkeep,
                Executors.newSingleThreadScheduledExecutor(named("mq-sampler")),
                new ReadPool(SEARCH_THREADS, named("mq-search"), largeReads),
                Executors.newSingleThreadScheduledExecutor(named("mq-tail")),
                Executors.newSingleThreadExecutor(named("mq-journal-files")),
                named("mq-journal"));
    }

    private static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Lets upkeep, sampling and searches finish what they do, and starts nothing more of them. */
    void stopUpkeep() {
        stop(upkeep);
        stop(sampler);
        stop(search);
        stop(tail);
    }

    /** Lets everything finish, without interrupting anything. */
    void stop() {
        stopUpkeep();
        stop(delivery);
        stop(journalFiles);
    }

    /** Waits even where the caller is interrupted: what runs works on files that the caller is about to give back. */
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
