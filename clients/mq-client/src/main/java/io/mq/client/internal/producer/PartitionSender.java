package io.mq.client.internal.producer;

import io.mq.client.MqException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides which of a partition's batches is sent next, assigns sequence numbers, and handles retries.
 *
 * <p>A batch gets its sequence number when it is sent, and the server accepts no gaps in the sequence. Suppose that
 * batches A, B and C are in flight and B fails. The server then rejects C too. The sender waits for all three results,
 * and resends B and C starting at B's sequence number. If B failed permanently, only C is resent, and it takes over B's
 * number so that no gap remains.
 *
 * <p>If it is unknown whether a batch was stored, the batch keeps its number so that the server can detect a duplicate.
 * It is renumbered only after the server confirms that it was not stored.
 *
 * <p>Confined to the event loop, except for {@link #markWoken} and {@link #queue}.
 */
public final class PartitionSender {

    private final int partition;
    private final PartitionQueue queue;
    private final int inFlightMax;

    /** The batches sent on the current stream, in sequence order. */
    private final Deque<PendingBatch> inFlight = new ArrayDeque<>();

    /** The batches to resend, in order. They are sent before any batch from the queue. */
    private final Deque<PendingBatch> resend = new ArrayDeque<>();

    /** The parts of the batch that {@link DeduplicatedSends} is sending, in order. Later batches wait for them. */
    final Deque<PendingBatch> withIds = new ArrayDeque<>();

    private final AtomicBoolean woken = new AtomicBoolean();

    /** The number of batches in {@code inFlight} that have no result yet. */
    private int pendingResults;

    /** The sequence number for the first record of the next batch. */
    private int nextSequence;

    /**
     * The sequence number after the last record that is known to be stored. Sequence numbers wrap around, so compare
     * them by subtraction.
     */
    private int storedSequence;

    /** The error of the earliest failed batch, or null if none has failed. While it is set, nothing is sent. */
    private MqException failure;

    /** The sequence number of the earliest failed batch. */
    private int failedSequence;

    /** Whether sending is paused for a retry backoff. */
    private boolean pausing;

    /** Whether the next batch may be sent partly filled, although others are in flight. */
    private boolean mayOverlap;

    /** Whether this partition is currently queued in the {@link ReadySenders}. */
    private boolean isQueued;

    PartitionSender(int partition, PartitionQueue queue, int inFlightMax) {
        this.partition = partition;
        this.queue = queue;
        this.inFlightMax = inFlightMax;
    }

    int partition() {
        return partition;
    }

    public PartitionQueue queue() {
        return queue;
    }

    /** Marks the partition as having new messages, and returns false if it was already marked. Thread-safe. */
    boolean markWoken() {
        return woken.compareAndSet(false, true);
    }

    void unmarkWoken() {
        woken.set(false);
    }

    boolean markQueued() {
        boolean entered = !isQueued;
        isQueued = true;
        return entered;
    }

    void markDequeued() {
        isQueued = false;
    }

    /**
     * Removes and returns the next batch to send, or null if nothing can be sent now. A partly filled batch is held
     * back only while this partition has a batch in flight, and only until {@link #allowOverlap}. Holding it back for
     * longer would give larger batches, but lowers the throughput of a topic with 1,000 partitions.
     */
    PendingBatch next() {
        if (failure != null || pausing || inFlight.size() >= inFlightMax || !withIds.isEmpty()) {
            return null;
        }
        PendingBatch again = resend.poll();
        PendingBatch next = again == null ? queue.poll(inFlight.isEmpty() || mayOverlap) : again;
        if (next != null && next.hasIds() && !inFlight.isEmpty()) {
            // This batch bypasses the stream, so it could overtake the frames in flight.
            putBack(next);
            return null;
        }
        return next;
    }

    /** Lets one partly filled batch follow those in flight. Half of the limit stays reserved for full batches. */
    void allowOverlap() {
        mayOverlap = inFlight.size() < inFlightMax / 2;
    }

    /**
     * Puts back the batch that {@link #next} returned, because it does not fit into the server's flow control window.
     */
    void putBack(PendingBatch batch) {
        resend.addFirst(batch);
    }

    /** Records that the batch is about to be sent, and assigns its sequence number if it has none. */
    void sending(PendingBatch batch) {
        if (!batch.numbered) {
            batch.baseSequence = nextSequence;
            batch.numbered = true;
            nextSequence += batch.count();
        }
        batch.uncertain = true;
        batch.answered = false;
        mayOverlap = false;
        inFlight.add(batch);
        pendingResults++;
    }

    /** Records that the server has stored the batch. */
    void stored(PendingBatch batch) {
        pendingResults--;
        inFlight.remove(batch);
        int end = batch.baseSequence + batch.count();
        if (end - storedSequence > 0) {
            storedSequence = end;
        }
    }

    /** Records that the batch failed permanently and will not be retried. */
    void failedPermanently(PendingBatch batch, MqException why) {
        pendingResults--;
        inFlight.remove(batch);
        recordFailure(batch, why);
    }

    /**
     * Records that the server rejected the batch, and replaces the batch with smaller parts that are retried
     * separately.
     *
     * @param parts batches that together contain all messages of the rejected batch, in order
     */
    void replaceWithParts(PendingBatch batch, List<PendingBatch> parts, MqException why) {
        pendingResults--;
        List<PendingBatch> others = new ArrayList<>(inFlight);
        int place = others.indexOf(batch);
        others.remove(place);
        parts.forEach(part -> part.answered = true);
        others.addAll(place, parts);
        inFlight.clear();
        inFlight.addAll(others);
        recordFailure(batch, why);
    }

    /** Records that the batch failed with a retryable error, and keeps it for resending. */
    void failedRetryably(PendingBatch batch, MqException why) {
        pendingResults--;
        batch.answered = true;
        batch.uncertain = batch.knownStored || why.isOutcomeUnknown();
        recordFailure(batch, why);
    }

    private void recordFailure(PendingBatch batch, MqException why) {
        if (failure == null || batch.baseSequence - failedSequence < 0) {
            failure = why;
            failedSequence = batch.baseSequence;
        }
    }

    /**
     * Returns whether a batch has failed and all in-flight batches have a result, so that {@link #rewind} can be
     * called.
     */
    boolean shouldRewind() {
        return failure != null && pendingResults == 0;
    }

    /**
     * Queues the failed batches for resending, and resets the sequence number to that of the earliest failed batch.
     * Sequence numbers that are known to be stored are not reused.
     *
     * @return the error of the earliest failed batch
     */
    MqException rewind() {
        MqException why = failure;
        nextSequence = failedSequence - storedSequence < 0 ? storedSequence : failedSequence;
        requeue();
        resend.forEach(batch -> batch.numbered = batch.knownStored);
        return why;
    }

    private void requeue() {
        PendingBatch last = inFlight.pollLast();
        while (last != null) {
            resend.addFirst(last);
            last = inFlight.pollLast();
        }
        pendingResults = 0;
        failure = null;
    }

    /** Queues all in-flight batches for resending, because the stream was lost before their results arrived. */
    void streamBroken() {
        requeue();
        pausing = false;
    }

    /**
     * Resynchronizes the sequence numbers after a new stream has opened and fenced the earlier streams.
     * {@code serverNext} is the next sequence number that the server expects. Batches that were sent with lower numbers
     * are stored, so they keep their numbers. The remaining batches are not stored, and get new numbers when they are
     * resent.
     */
    void resume(int serverNext) {
        // After an expiry the server expects 0, which lies ahead of the upper half of the sequence numbers.
        boolean stored = serverNext - nextSequence <= 0;
        for (PendingBatch batch : resend) {
            int end = batch.baseSequence + batch.count();
            stored = stored && batch.numbered && batch.uncertain && end - serverNext <= 0;
            batch.knownStored = stored;
            batch.numbered = stored;
            batch.uncertain = stored;
        }
        nextSequence = serverNext;
        storedSequence = serverNext;
    }

    /** Returns whether a batch that waits to be resent may be stored, which ties it to this partition. */
    boolean hasUncertainResend() {
        return resend.stream().anyMatch(batch -> batch.uncertain);
    }

    /** Returns whether none of the batches can be stored unless it is sent again. */
    boolean isAtRest() {
        return inFlight.isEmpty() && withIds.isEmpty() && !hasUncertainResend();
    }

    /** Removes and returns the batches of a sender that is {@linkplain #isAtRest at rest}, in order. */
    List<PendingBatch> drainFor(int partitions) {
        List<PendingBatch> all = new ArrayList<>(resend);
        all.addAll(queue.drainFor(partitions));
        resend.clear();
        return all;
    }

    /** Takes a batch that has no sequence number. It precedes the messages that are appended from now on. */
    void adopt(PendingBatch batch) {
        resend.add(batch);
    }

    /** Pauses or resumes sending. */
    void setPausing(boolean isPaused) {
        pausing = isPaused;
    }

    /** Removes and returns all batches created before {@code nanoTime}, whether they are queued or in flight. */
    List<PendingBatch> removeOlderThan(long nanoTime) {
        List<PendingBatch> old = new ArrayList<>();
        removeOlderThan(nanoTime, inFlight, old);
        pendingResults =
                (int) inFlight.stream().filter(batch -> !batch.answered).count();
        removeOlderThan(nanoTime, withIds, old);
        removeOlderThan(nanoTime, resend, old);
        old.addAll(queue.pollOlderThan(nanoTime));
        return old;
    }

    private static void removeOlderThan(long nanoTime, Deque<PendingBatch> from, List<PendingBatch> old) {
        for (PendingBatch batch : from) {
            if (batch.createdNanos() - nanoTime < 0) {
                old.add(batch);
            }
        }
        from.removeAll(old);
    }

    /** Returns the batches that have neither been stored nor failed permanently, in order. */
    List<PendingBatch> unresolved() {
        List<PendingBatch> all = new ArrayList<>(inFlight);
        all.addAll(withIds);
        all.addAll(resend);
        all.addAll(queue.waiting());
        return all;
    }

    /** Removes and returns all batches. */
    List<PendingBatch> drain() {
        List<PendingBatch> all = new ArrayList<>(inFlight);
        all.addAll(withIds);
        all.addAll(resend);
        all.addAll(queue.drain());
        inFlight.clear();
        withIds.clear();
        resend.clear();
        return all;
    }
}
