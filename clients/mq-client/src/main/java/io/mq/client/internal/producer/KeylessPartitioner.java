package io.mq.client.internal.producer;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Chooses partitions for messages without a key. Like Kafka's sticky partitioner, it sends consecutive messages to one
 * partition (a <em>turn</em>) before it moves on to the next partition.
 *
 * <p>The length of a turn grows with the producer's unacknowledged data. At a low rate, a turn is a single message. A
 * burst is still spread over several partitions. Under sustained load, a turn fills a whole batch, which avoids many
 * small batches.
 *
 * <p>Thread-safe. Threads that race at the end of a turn may shorten the next turn, which is harmless.
 */
public final class KeylessPartitioner {

    /**
     * Limits a turn (the consecutive messages sent to one partition) to the producer's unacknowledged bytes divided by
     * this number. This spreads a burst over several partitions, and therefore over several consumers.
     */
    private static final int TURNS_UNCONFIRMED = 8;

    private final LongSupplier unconfirmedBytes;
    private final IntSupplier batchBytesMax;
    private final IntPredicate isAvailable;

    private final AtomicInteger turn = new AtomicInteger(-1);
    private final AtomicLong bytesLeftOfTurn = new AtomicLong();

    /** The partition of this turn. Unlike {@link #turn}, it never points at a partition that is being skipped. */
    private volatile int current;

    /** Whether no partition was available when this turn began. */
    private volatile boolean isLastResort;

    /**
     * Creates a partitioner for one producer.
     *
     * @param batchBytesMax supplies the maximum total size of the messages in a batch
     * @param isAvailable tests a partition. One that fails is skipped, unless all do.
     */
    public KeylessPartitioner(LongSupplier unconfirmedBytes, IntSupplier batchBytesMax, IntPredicate isAvailable) {
        this.unconfirmedBytes = unconfirmedBytes;
        this.batchBytesMax = batchBytesMax;
        this.isAvailable = isAvailable;
    }

    /**
     * Returns the partition for the next message.
     *
     * @param bytes the number of bytes that the message adds to a batch
     */
    public int choose(int bytes, int partitions) {
        if (partitions == 1) {
            return 0;
        }
        int ofTurn = current % partitions;
        if (bytesLeftOfTurn.addAndGet(-bytes) >= 0 && (isLastResort || isAvailable.test(ofTurn))) {
            return ofTurn;
        }
        long turnBytes = Math.min(unconfirmedBytes.getAsLong() / TURNS_UNCONFIRMED, batchBytesMax.getAsInt());
        bytesLeftOfTurn.set(turnBytes - bytes);
        int first = Math.floorMod(turn.incrementAndGet(), partitions);
        for (int skipped = 0; skipped < partitions; skipped++) {
            int partition = (first + skipped) % partitions;
            if (isAvailable.test(partition)) {
                current = partition;
                isLastResort = false;
                if (skipped > 0) {
                    turn.addAndGet(skipped);
                }
                return partition;
            }
        }
        current = first;
        isLastResort = true;
        return first;
    }
}
