package io.mq.core.memory;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool of threads that read stored batches. A task learns the size of a batch only while it runs. If the batch is large, the
 * task waits for room in {@link Share#LARGE_READS} and holds it until it ends, and the pool has one more thread meanwhile. So
 * large batches neither exhaust the heap nor keep the readers of small ones waiting.
 *
 * <p>The static methods concern the calling thread's task, and do nothing outside such a pool.
 */
public final class ReadPool extends ThreadPoolExecutor {

    /** Above the batches that mq's producers build by default. */
    public static final int LARGE_BYTES = 2 << 20;

    /** A batch may be in memory as it is stored, decrypted and decompressed. */
    private static final int COPIES = 3;

    /** With more large reads than this at a time, small reads wait behind them. */
    private static final int EXTRA_THREADS_MAX = 256;

    private static final ThreadLocal<Task> CURRENT = new ThreadLocal<>();

    private final int threads;
    private final MemoryAccount memory;

    /** Tasks that hold room or wait for it. Guarded by {@code this}. */
    private int largeTasks;

    /** The state of one thread's present task. */
    private final class Task {

        /** Null until the task meets a large batch. */
        private MemoryAccount.Reservation room;

        private long roomBytes;

        void admit(long bytes) {
            if (room == null) {
                resize(1);
                room = memory.reserve(bytes);
                room.granted(Runnable::run).join();
                roomBytes = bytes;
            } else if (bytes > roomBytes) {
                // Waiting for more while holding some could deadlock.
                room.resize(bytes);
                roomBytes = bytes;
            }
        }

        void end() {
            if (room != null) {
                room.close();
                room = null;
                resize(-1);
            }
        }
    }

    public ReadPool(int threads, ThreadFactory factory, MemoryAccount memory) {
        super(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        this.threads = threads;
        this.memory = memory;
    }

    /** Waits until the task may hold a batch of this size. The caller must hold no lock, open file or large buffer. */
    public static void admit(long batchBytes) {
        Task task = batchBytes > LARGE_BYTES ? CURRENT.get() : null;
        if (task != null) {
            task.admit(COPIES * batchBytes);
        }
    }

    /** Whether {@link #admit} may wait. */
    public static boolean needsAdmission(long batchBytes) {
        Task task = batchBytes > LARGE_BYTES ? CURRENT.get() : null;
        return task != null && task.room == null;
    }

    /** Whether the task holds room that others may be waiting for, so that it should end soon. */
    public static boolean isAdmitted() {
        Task task = CURRENT.get();
        return task != null && task.room != null;
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable runnable) {
        if (CURRENT.get() == null) {
            CURRENT.set(new Task());
        }
    }

    @Override
    protected void afterExecute(Runnable runnable, Throwable failure) {
        CURRENT.get().end();
    }

    /** Shrinking interrupts only idle threads, which have no file open. */
    private synchronized void resize(int change) {
        largeTasks += change;
        int size = threads + Math.min(largeTasks, EXTRA_THREADS_MAX);
        if (change > 0) {
            setMaximumPoolSize(size);
            setCorePoolSize(size);
            // setCorePoolSize starts no thread for a task that is being queued at this moment.
            prestartCoreThread();
        } else {
            setCorePoolSize(size);
            setMaximumPoolSize(size);
        }
    }
}
