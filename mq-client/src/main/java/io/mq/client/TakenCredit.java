package io.mq.client;

import io.mq.batch.RecordBatch;
import io.mq.proto.Credit;
import java.util.List;
import java.util.Optional;

/**
 * Counts the messages and bytes that were taken since one stream was last given credit.
 *
 * <p>Guarded by the {@link ConsumerLock}; what asks for the credit takes the lock itself.
 */
final class TakenCredit {

    private final long windowMessages;
    private final long windowBytes;
    private final ConsumerLock lock;
    private long messages;
    private long bytes;

    /** @param streams how many share the consumer's credit */
    TakenCredit(ConsumerConfig config, ConsumerLock lock, int streams) {
        this.windowMessages = Math.max(1, config.creditMessages() / streams);
        this.windowBytes = Math.max(1, config.creditBytes() / streams);
        this.lock = lock;
    }

    void take(RecordBatch batch) {
        messages += batch.count();
        bytes += batch.sizeInBytes();
    }

    /** Counts batches that are dropped on arrival: their credit is given again. */
    void takeInVain(ReceivedBatches batches) {
        messages += batches.messages();
        bytes += batches.bytes();
    }

    /** Counts, and drops, what was received of a partition and not handed out. */
    void takeInVain(AssignedPartition partition) {
        messages += partition.receivedMessages;
        bytes += partition.receivedBytes;
        partition.dropReceived();
        partition.current = null;
    }

    /** Whether paused partitions may keep so much: the others must be able to use more than half, or no credit is due. */
    boolean canSpare(long keptMessages, long keptBytes) {
        return keptMessages <= windowMessages / 4 && keptBytes <= windowBytes / 4;
    }

    /** The credit of a new stream: all of it, less what these partitions still have from the stream before. */
    Credit begin(List<AssignedPartition> partitions) {
        return lock.get(() -> {
            messages = windowMessages
                    - partitions.stream()
                            .mapToLong(partition -> partition.receivedMessages)
                            .sum();
            bytes = windowBytes
                    - partitions.stream()
                            .mapToLong(partition -> partition.receivedBytes)
                            .sum();
            return give();
        });
    }

    /** Whether more than half of the credit was used, which is worth a message to the server. */
    boolean isDue() {
        return lock.get(() -> bytes > windowBytes / 2 || messages > windowMessages / 2);
    }

    /** The credit to give now, which is then no longer due. */
    Optional<Credit> poll() {
        return lock.get(() -> isDue() ? Optional.of(give()) : Optional.empty());
    }

    /** A count below zero stays: a batch was larger than the credit. */
    private Credit give() {
        Credit credit = Credit.newBuilder()
                .setMessages(Math.max(0, messages))
                .setBytes(Math.max(0, bytes))
                .build();
        messages -= credit.getMessages();
        bytes -= credit.getBytes();
        return credit;
    }
}
