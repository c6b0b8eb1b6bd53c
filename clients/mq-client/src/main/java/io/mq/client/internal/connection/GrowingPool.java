package io.mq.client.internal.connection;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Submits tasks to a pool in order, and leaves the start of its threads to another thread. {@link Thread#start} waits
 * until the new thread is scheduled, so starting many on a busy host would keep the event loop from renewing leases.
 * Tasks that reach the pool after its shutdown are discarded. Thread-safe.
 */
final class GrowingPool implements Executor {

    private final ThreadPoolExecutor pool;
    private final Executor starter;
    private final AtomicInteger withStarter = new AtomicInteger();

    /** @param starter a serial executor whose tasks may block */
    GrowingPool(ThreadPoolExecutor pool, Executor starter) {
        this.pool = pool;
        this.starter = starter;
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public void execute(Runnable task) {
        if (withStarter.get() == 0 && pool.getPoolSize() == pool.getCorePoolSize()) {
            pool.execute(task);
            return;
        }
        withStarter.incrementAndGet();
        starter.execute(() -> {
            try {
                pool.execute(task);
            } finally {
                withStarter.decrementAndGet();
            }
        });
    }
}
