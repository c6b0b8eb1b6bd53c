package io.mq.client;

import io.mq.batch.RecordBatch;
import io.mq.proto.Position;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One assignment of a partition to this consumer: what was received, and how far the application is. A seek replaces it
 * by a new one.
 *
 * <p>Guarded by the {@link ConsumerLock}.
 *
 * <p>Invariant: committed <= processed <= position.
 */
final class AssignedPartition {

    final TopicPartition partition;

    /** The generation that commits have to carry. */
    long generation;

    /** Of the stream that brings its messages. */
    TakenCredit credit;

    /** Batches that were received and not handed out, in order. */
    final Queue<RecordBatch> received = new ArrayDeque<>();

    /** The batch from which messages are being handed out, or null. */
    ConsumedBatch current;

    /** The next offset that the server sends. */
    long expected;

    /** The next offset to hand out; messages below it are skipped. */
    long position;

    /** The first offset that the application has not processed. */
    long processed;

    /** The next offset that the group reads, as far as this consumer knows. */
    long committed;

    /** The highest offset that may be committed: a commit of it was sent and has not failed. */
    long commitAsked;

    /** Bytes of what was received and not handed out. */
    long receivedBytes;

    /** The messages in those bytes. */
    long receivedMessages;

    /** Whether the application was told of the assignment, so that messages may follow. */
    boolean announced;

    boolean paused;

    /**
     * Whether batches were dropped, because they were damaged or the partition paused, and have to be asked for again.
     */
    boolean hasHole;

    /** Whether the partition goes to another consumer, so that nothing more is handed out. */
    boolean revoked;

    /** Whether a seek is under way, so that nothing received before it is handed out. */
    boolean soughtAway;

    /** Whether the partition stands in the {@link ReadyLine}. */
    boolean inLine;

    AssignedPartition(TopicPartition partition, long generation, long offset) {
        this.partition = partition;
        this.generation = generation;
        this.expected = offset;
        this.position = offset;
        this.processed = offset;
        this.committed = offset;
        this.commitAsked = offset;
    }

    /**
     * Continues the assignment on a new stream.
     *
     * @param offset at which the server begins, which may be behind what was handed out
     */
    void resume(long nextGeneration, long offset) {
        generation = nextGeneration;
        expected = offset;
        committed = offset;
        commitAsked = offset;
        if (offset > position) {
            current = null;
            position = offset;
            processed = offset;
        }
    }

    /**
     * Whether this consumer alone has had the partition since, and nobody has moved the group: the generation is the
     * next one, and the offset is one that it has committed, or may have.
     */
    boolean isContinuedBy(long nextGeneration, long offset) {
        return nextGeneration == generation + 1 && offset >= committed && offset <= Math.max(committed, commitAsked);
    }

    /** There is nothing to hand out below this offset. */
    void passOver(long nextOffset) {
        processed = processed == position ? nextOffset : processed;
        position = nextOffset;
    }

    /** Drops the batches that were received and not opened. */
    void dropReceived() {
        received.clear();
        receivedBytes = 0;
        receivedMessages = 0;
    }

    /** How far the partition was received. */
    Position toPosition() {
        return Position.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setGeneration(generation)
                .setOffset(expected)
                .build();
    }

    /** Has a new stream begin behind what is here, or where nothing is missing. */
    void expectRest() {
        if (hasHole) {
            credit.takeInVain(this);
            hasHole = false;
            expected = position;
        }
        expected = Math.max(expected, position);
    }

    boolean hasMessages() {
        return announced && !paused && !revoked && (current != null || !received.isEmpty());
    }

    /**
     * Returns an assignment that begins at another offset, after a seek. This one is outdated then.
     */
    AssignedPartition movedTo(long offset) {
        AssignedPartition moved = new AssignedPartition(partition, generation, offset);
        moved.announced = announced;
        moved.paused = paused;
        moved.credit = credit;
        return moved;
    }
}
