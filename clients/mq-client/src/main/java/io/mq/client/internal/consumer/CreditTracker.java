package io.mq.client.internal.consumer;

import io.mq.batch.RecordBatch;
import io.mq.client.ConsumerConfig;
import io.mq.client.internal.stream.ReceivedBatches;
import io.mq.proto.Credit;
import java.util.List;
import java.util.Optional;

/**
 * Implements credit-based flow control for one consume stream. It counts the messages and bytes consumed since the last
 * credit grant. The next grant returns that amount to the server.
 *
 * <p>Guarded by the {@link ConsumerLock}. {@link #initialGrant}, {@link #isDue} and {@link #poll} acquire the lock themselves.
 */
final class CreditTracker {

    private final long windowMessages;
    private final long windowBytes;
    private final ConsumerLock lock;
    private long messages;
    private long bytes;

    /**
     * Creates the tracker for one stream.
     *
     * @param streams the number of streams among which the consumer's credit is divided
     */
    CreditTracker(ConsumerConfig config, ConsumerLock lock, int streams) {
        this.windowMessages = Math.max(1, config.creditMessages() / streams);
        this.windowBytes = Math.max(1, config.creditBytes() / streams);
        this.lock = lock;
    }

    void countConsumed(RecordBatch batch) {
        messages += batch.count();
        bytes += batch.sizeInBytes();
    }

    /** Counts batches that the consumer dropped on arrival as consumed, so that the server gets their credit back. */
    void discard(ReceivedBatches batches) {
        messages += batches.messages();
        bytes += batches.bytes();
    }

    /**
     * Drops the partition's undelivered batches, and counts them as consumed so that the server gets their credit back.
     */
    void discard(AssignedPartition partition) {
        messages += partition.receivedMessages;
        bytes += partition.receivedBytes;
        partition.dropReceived();
        partition.current = null;
    }

    /**
     * Returns whether the stream's paused partitions may together buffer this many messages and bytes. They are limited
     * to a quarter of the credit window. If they held half of it, the stream would stall, because new credit is granted
     * only after more than half of the window has been consumed.
     */
    boolean isWithinPausedLimit(long keptMessages, long keptBytes) {
        return keptMessages <= windowMessages / 4 && keptBytes <= windowBytes / 4;
    }

    /**
     * Returns the initial credit for a new stream: the whole window, minus the data that these partitions still buffer
     * from the previous stream.
     */
    Credit initialGrant(List<AssignedPartition> partitions) {
        return lock.get(() -> {
            messages = windowMessages
                    - partitions.stream()
                            .mapToLong(partition -> partition.receivedMessages)
                            .sum();
            bytes = windowBytes
                    - partitions.stream()
                            .mapToLong(partition -> partition.receivedBytes)
                            .sum();
            return createGrant();
        });
    }

    /** Returns whether more than half of the window has been consumed, so that new credit should be sent. */
    boolean isDue() {
        return lock.get(() -> bytes > windowBytes / 2 || messages > windowMessages / 2);
    }

    /** Returns the credit to send and resets the counts, or returns empty if no credit is due. */
    Optional<Credit> poll() {
        return lock.get(() -> isDue() ? Optional.of(createGrant()) : Optional.empty());
    }

    /**
     * Returns a credit grant for the consumed messages and bytes, and subtracts the grant from the counters.
     *
     * <p>A counter can be negative if a batch larger than the credit window was still buffered when the stream opened.
     * In that case, nothing is granted for that counter, and the deficit carries over to the next grant.
     */
    private Credit createGrant() {
        Credit credit = Credit.newBuilder()
                .setMessages(Math.max(0, messages))
                .setBytes(Math.max(0, bytes))
                .build();
        messages -= credit.getMessages();
        bytes -= credit.getBytes();
        return credit;
    }
}
