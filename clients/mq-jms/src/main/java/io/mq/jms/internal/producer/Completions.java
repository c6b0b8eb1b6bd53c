package io.mq.jms.internal.producer;

import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Threads;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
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

    /** As much as a producer buffers, so that only slow listeners or several destinations reach this limit. */
    private static final long PENDING_BYTES_MAX = 32 << 20;

    private ExecutorService executor;
    private int pending;
    private long pendingBytes;
    private boolean isClosed;
    private volatile Thread calling;

    /** Waits if too many callbacks are pending. A listener never waits, because it would wait for itself. */
    synchronized void awaitRoom() {
        if ((pending >= PENDING_MAX || pendingBytes >= PENDING_BYTES_MAX) && !isCurrent()) {
            Threads.awaitUninterruptibly(this, this::isHalfEmpty);
        }
    }

    private boolean isHalfEmpty() {
        return pending <= PENDING_MAX / 2 && pendingBytes <= PENDING_BYTES_MAX / 2;
    }

    /** Fails after a concurrent close, because a send must either throw or call its listener. */
    synchronized void add(CompletableFuture<?> sent, Message message, int bytes, CompletionListener listener)
            throws JMSException {
        if (isClosed) {
            throw JmsErrors.closed("session");
        }
        if (executor == null) {
            executor = Threads.serial(Threads.named("mq-jms-completions"));
        }
        pending++;
        pendingBytes += bytes;
        executor.execute(() -> report(sent, message, bytes, listener));
    }

    private void report(CompletableFuture<?> sent, Message message, int bytes, CompletionListener listener) {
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
            reported(bytes);
        }
    }

    private synchronized void reported(int bytes) {
        boolean wasHalfEmpty = isHalfEmpty();
        pendingBytes -= bytes;
        if (--pending == 0 || (!wasHalfEmpty && isHalfEmpty())) {
            notifyAll();
        }
    }

    boolean isCurrent() {
        return calling == Thread.currentThread();
    }

    synchronized void awaitAll() {
        Threads.awaitUninterruptibly(this, () -> pending == 0);
    }

    synchronized void close() {
        awaitAll();
        isClosed = true;
        if (executor != null) {
            executor.shutdown();
        }
    }
}
