package io.mq.core.memory;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool for reading stored batches that limits the memory used for large batches.
 *
 * <p>A task does not know a batch's size until it runs. When it finds a large batch, it blocks until it can reserve
 * memory in {@link Share#LARGE_READS}, and keeps the reservation until it ends. The pool adds a thread for each such
 * task, so that blocked tasks do not delay reads of small batches.
 *
 * <p>The static methods apply to the calling thread's current task, and have no effect on threads outside such a pool.
 */
public final class ReadPool extends ThreadPoolExecutor {

    /** A batch above this size counts as large. With default settings, mq's producers build smaller batches. */
    public static final int LARGE_BYTES = 2 << 20;

    /**
     * A task reserves this multiple of a batch's size, because the batch may be in memory in stored, decrypted and
     * decompressed form at once.
     */
    private static final int COPIES = 3;

    /**
     * The maximum number of threads added for large reads. Once all of them are in use, small reads queue behind the
     * large ones.
     */
    private static final int EXTRA_THREADS_MAX = 256;

    private static final ThreadLocal<Task> CURRENT = new ThreadLocal<>();

    private final int threads;
    private final MemoryAccount memory;

    /** The number of tasks that hold or wait for memory for a large batch. Guarded by {@code this}. */
    private int largeTasks;

    /** The memory reservation of the task that a thread is currently running. */
    private final class Task {

        /** Null until the task reads a large batch. */
        private MemoryAccount.Reservation reservation;

        private long reservedBytes;

        void admit(long bytes) {
            if (reservation == null) {
                resize(1);
                reservation = memory.reserve(bytes);
                reservation.granted(Runnable::run).join();
                reservedBytes = bytes;
            } else if (bytes > reservedBytes) {
                // Grow the reservation without waiting. Waiting for more memory while holding some could deadlock.
                reservation.resize(bytes);
                reservedBytes = bytes;
            }
        }

        void end() {
            if (reservation != null) {
                reservation.close();
                reservation = null;
                resize(-1);
            }
        }
    }

    public ReadPool(int threads, ThreadFactory factory, MemoryAccount memory) {
        super(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        this.threads = threads;
        this.memory = memory;
    }

    /**
     * Blocks until the current task may load a batch of this size. The caller must not hold a lock, an open file or a
     * large buffer.
     */
    public static void admit(long batchBytes) {
        Task task = batchBytes > LARGE_BYTES ? CURRENT.get() : null;
        if (task != null) {
            task.admit(COPIES * batchBytes);
        }
    }

    /** Returns whether {@link #admit} could block for a batch of this size. */
    public static boolean needsAdmission(long batchBytes) {
        Task task = batchBytes > LARGE_BYTES ? CURRENT.get() : null;
        return task != null && task.reservation == null;
    }

    /**
     * Returns whether the current task holds memory for a large batch. Such a task should finish soon, because other
     * tasks may be waiting for that memory.
     */
    public static boolean isAdmitted() {
        Task task = CURRENT.get();
        return task != null && task.reservation != null;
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

    /**
     * Adjusts the pool size to the number of tasks that read large batches. Shrinking interrupts only idle threads, so
     * it cannot close a file channel that a task is reading.
     */
    private synchronized void resize(int change) {
        largeTasks += change;
        int size = threads + Math.min(largeTasks, EXTRA_THREADS_MAX);
        if (change > 0) {
            setMaximumPoolSize(size);
            setCorePoolSize(size);
            // Start the extra thread explicitly. setCorePoolSize starts threads only for tasks that are already queued,
            // and would miss a task that is being queued right now.
            prestartCoreThread();
        } else {
            setCorePoolSize(size);
            setMaximumPoolSize(size);
        }
    }
}
