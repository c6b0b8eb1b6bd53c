package io.mq.client;

import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;

/**
 * Runs a worker's listener: messages of one key one after the other, all others side by side.
 *
 * <p>Safe for use by any thread.
 */
final class ListenerThreads {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());
    private static final Settlement ACK =
            Settlement.newBuilder().setAction(Action.ACK).build();

    /** How the listener has returned from a message. */
    record Finished(Lease lease, Settlement verdict) {}

    private final QueueListener listener;
    private final ExecutorService threads;
    private final Runnable onFinished;
    private final ThreadLocal<Boolean> isListening = ThreadLocal.withInitial(() -> false);

    /** Guarded by this; no longer than the prefetch. */
    private List<Finished> finished = new ArrayList<>();

    private volatile boolean stopped;

    /** @param onFinished runs when {@link #takeFinished} has something again */
    ListenerThreads(QueueListener listener, int concurrency, Runnable onFinished) {
        this.listener = listener;
        this.threads = DaemonThreads.upTo(concurrency, "mq-client-worker");
        this.onFinished = onFinished;
    }

    /** Has the listener work on a message, and on its successors for as long as it acknowledges. */
    void submit(Lease first) {
        threads.execute(() -> run(first));
    }

    private void run(Lease first) {
        isListening.set(true);
        Lease lease = first;
        while (lease != null && !stopped && lease.tryBegin(System.nanoTime())) {
            Settlement verdict = work(lease.message);
            if (addFinished(new Finished(lease, verdict))) {
                onFinished.run();
            }
            // An interrupt that the listener has left behind is not meant for the key's next message.
            Thread.interrupted();
            lease = verdict.getAction() == Action.ACK ? lease.successor : null;
        }
    }

    private Settlement work(LeasedMessage message) {
        try {
            listener.onMessage(message);
            return ACK;
        } catch (SettleException e) {
            return e.verdict();
        } catch (Throwable e) {
            // An Error counts, too: a message without a verdict would be renewed for ever.
            LOG.log(Level.WARNING, "A listener failed at attempt " + message.attempt() + " of " + message, e);
            return SettleException.nack(e.toString()).verdict();
        }
    }

    /** Returns whether it is the only one. */
    private synchronized boolean addFinished(Finished one) {
        finished.add(one);
        return finished.size() == 1;
    }

    synchronized List<Finished> takeFinished() {
        List<Finished> taken = finished;
        finished = new ArrayList<>();
        return taken;
    }

    boolean isCurrent() {
        return isListening.get();
    }

    /** Begins no more messages. */
    void stop() {
        stopped = true;
    }

    /** Interrupts listeners that are still at work. */
    void close() {
        stop();
        threads.shutdownNow();
    }
}
