package io.mq.core.delivery;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Shares the delivery threads between readers with small and large backlogs. Readers are grouped by backlog size (1
 * message, 2 to 3, 4 to 7, and so on). Each size class has a FIFO queue, and the queues take turns. With a single
 * queue, a reader that is one message behind could wait behind thousands of readers that are catching up.
 *
 * <p>Thread-safe.
 */
public final class FairExecutor implements Executor {

    /**
     * A read task for a reader that is {@code backlog} messages behind the log end. A plain {@code Runnable} is
     * scheduled as if its backlog were 0.
     */
    record CatchUp(long backlog, Runnable task) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    private final Executor pool;

    /**
     * One task queue per size class. The index is the bit length of the backlog size, so backlogs of 4 to 7 messages
     * use queue 3. Guarded by {@code this}.
     */
    private final List<Queue<Runnable>> queues =
            Stream.<Queue<Runnable>>generate(ArrayDeque::new).limit(Long.SIZE).toList();

    /** The queues that are not empty, in the order of their turns. Guarded by {@code this}. */
    private final Queue<Queue<Runnable>> turns = new ArrayDeque<>();

    /** @param pool must not run a task on the thread that submits it */
    public FairExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public synchronized void execute(Runnable task) {
        // Call the pool before queuing the task, so that nothing stays queued if the pool rejects the call.
        pool.execute(() -> next().run());
        long backlog = task instanceof CatchUp catchUp ? catchUp.backlog() : 0;
        Queue<Runnable> queue = queues.get(Long.SIZE - Long.numberOfLeadingZeros(backlog));
        if (queue.isEmpty()) {
            turns.add(queue);
        }
        queue.add(task);
    }

    private synchronized Runnable next() {
        Queue<Runnable> queue = turns.remove();
        Runnable task = queue.remove();
        if (!queue.isEmpty()) {
            turns.add(queue);
        }
        return task;
    }
}
