package io.mq.client.internal.consumer;

import io.mq.batch.RecordBatch;
import io.mq.client.ConsumedBatch;
import io.mq.client.TopicPartition;
import io.mq.proto.Position;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The state of one partition while it is assigned to this consumer: the buffered batches and the application's
 * progress. A seek replaces this object with a new one.
 *
 * <p>Guarded by the {@link ConsumerLock}.
 *
 * <p>Invariant: {@code committed <= processed <= position}.
 */
public final class AssignedPartition {

    public final TopicPartition partition;

    /** The generation of the assignment. Commits must include it, so that the server can reject stale ones. */
    long generation;

    /** Tracks the flow control credit of the stream on which this partition's messages arrive. */
    CreditTracker credit;

    /** The batches that were received but not yet delivered to the application, in offset order. */
    final Queue<RecordBatch> received = new ArrayDeque<>();

    /** The batch that has been partly delivered to the application, or null. */
    ConsumedBatch current;

    /** The next offset that the server is expected to send. */
    long expected;

    /** The next offset to deliver to the application. Received messages below this offset are skipped. */
    public long position;

    /** The first offset that the application has not processed. */
    public long processed;

    /** The group's committed offset, as last known to this consumer. */
    public long committed;

    /**
     * The highest offset that this consumer has asked the server to commit, excluding commits that are known to have
     * failed. The server may have committed this offset even if no response has arrived.
     */
    long commitRequested;

    /** The total size of the batches in {@link #received}. */
    long receivedBytes;

    /** The number of messages in {@link #received}. */
    long receivedMessages;

    /** Whether the rebalance listener has been notified of the assignment. No messages are delivered before that. */
    public boolean announced;

    boolean paused;

    /**
     * Whether the consumer has dropped received batches and must fetch them again. The consumer drops batches if one is
     * corrupt, or if a paused partition buffers too much.
     */
    boolean needsRefetch;

    /** Whether the server has revoked the partition. No more messages are delivered after that. */
    public boolean revoked;

    /**
     * Whether a seek is in progress. Incoming batches are dropped until the server starts sending from the new offset.
     */
    boolean seekPending;

    /** Whether the partition is currently queued in the {@link ReadyPartitions}. */
    boolean isQueued;

    AssignedPartition(TopicPartition partition, long generation, long offset) {
        this.partition = partition;
        this.generation = generation;
        this.expected = offset;
        this.position = offset;
        this.processed = offset;
        this.committed = offset;
        this.commitRequested = offset;
    }

    /**
     * Continues the assignment on a new stream.
     *
     * @param offset the offset from which the server will send, which may be lower than {@link #position}
     */
    void resume(long nextGeneration, long offset) {
        generation = nextGeneration;
        expected = offset;
        committed = offset;
        commitRequested = offset;
        if (offset > position) {
            current = null;
            position = offset;
            processed = offset;
        }
    }

    /**
     * Returns whether the consumer can keep its position when the server assigns it this partition again after a
     * reconnect. That is safe only if the partition had no other owner and no seek in between.
     *
     * <p>If there was another owner, the generation has risen by more than one. Without a seek, {@code offset} must lie
     * between this consumer's last confirmed commit and the highest commit that it has sent.
     */
    boolean isContinuedBy(long nextGeneration, long offset) {
        return nextGeneration == generation + 1
                && offset >= committed
                && offset <= Math.max(committed, commitRequested);
    }

    /** Advances the position to {@code nextOffset}, to skip a batch with malformed records. */
    void skipTo(long nextOffset) {
        processed = processed == position ? nextOffset : processed;
        position = nextOffset;
    }

    /** Discards the buffered batches whose delivery has not started. */
    void dropReceived() {
        received.clear();
        receivedBytes = 0;
        receivedMessages = 0;
    }

    /** Returns the partition, its generation and the next expected offset, in the form that is sent to the server. */
    Position toPosition() {
        return Position.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setGeneration(generation)
                .setOffset(expected)
                .build();
    }

    /**
     * Sets {@code expected} to the offset that the next read request must ask for. This is normally the offset after
     * the buffered batches. If dropped batches must be fetched again, the buffer is cleared and reading restarts at
     * {@link #position}.
     */
    void prepareRead() {
        if (needsRefetch) {
            credit.discard(this);
            needsRefetch = false;
            expected = position;
        }
        expected = Math.max(expected, position);
    }

    boolean hasMessages() {
        return announced && !paused && !revoked && (current != null || !received.isEmpty());
    }

    /** Returns the assignment that replaces this one after a seek to {@code offset}. */
    AssignedPartition movedTo(long offset) {
        AssignedPartition moved = new AssignedPartition(partition, generation, offset);
        moved.announced = announced;
        moved.paused = paused;
        moved.credit = credit;
        return moved;
    }
}
