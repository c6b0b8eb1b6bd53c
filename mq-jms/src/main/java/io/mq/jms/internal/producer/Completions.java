package io.mq.jms.internal.producer;

import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Threads;
import jakarta.jms.CompletionListener;
import jakarta.jms.Message;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** Calls a session's completion listeners one at a time, in the order of the sends. Thread-safe. */
final class Completions {
    private static final Logger LOG = System.getLogger(Completions.class.getName());

    /** Each pending callback holds its message, so a sender waits when the listeners are this far behind. */
    private static final int PENDING_MAX = 10_000;

    private ExecutorService executor;
    private int pending;
    private volatile Thread calling;

    synchronized void add(CompletableFuture<?> sent, Message message, CompletionListener listener) {
        if (executor == null) {
            executor = Threads.serial("mq-jms-completions");
        }
        if (!executor.isShutdown()) {
            pending++;
            executor.execute(() -> report(sent, message, listener));
        }
        if (pending >= PENDING_MAX && !isCurrent()) {
            awaitAtMost(PENDING_MAX / 2);
        }
    }

    private void report(CompletableFuture<?> sent, Message message, CompletionListener listener) {
        Throwable failure = sent.handle((result, thrown) -> thrown).join();
        calling = Thread.currentThread();
        try {
            if (failure == null) {
                listener.onCompletion(message);
            } else {
                listener.onException(message, JmsErrors.of(failure));
            }
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "A CompletionListener threw an exception", e);
        } finally {
            calling = null;
            reported();
        }
    }

    private synchronized void reported() {
        if (--pending == 0 || pending == PENDING_MAX / 2) {
            notifyAll();
        }
    }

    boolean isCurrent() {
        return calling == Thread.currentThread();
    }

    void awaitAll() {
        awaitAtMost(0);
    }

    private synchronized void awaitAtMost(int count) {
        Threads.awaitUninterruptibly(this, () -> pending <= count);
    }

    synchronized void close() {
        awaitAll();
        if (executor != null) {
            executor.shutdown();
        }
    }
}
