package io.mq.client.internal.producer;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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

    private final AtomicInteger turn = new AtomicInteger(-1);
    private final AtomicLong bytesLeftOfTurn = new AtomicLong();

    /**
     * Creates a partitioner for one producer.
     *
     * @param batchBytesMax supplies the maximum total size of the messages in a batch
     */
    public KeylessPartitioner(LongSupplier unconfirmedBytes, IntSupplier batchBytesMax) {
        this.unconfirmedBytes = unconfirmedBytes;
        this.batchBytesMax = batchBytesMax;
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
        if (bytesLeftOfTurn.addAndGet(-bytes) >= 0) {
            return Math.floorMod(turn.get(), partitions);
        }
        long turnBytes = Math.min(unconfirmedBytes.getAsLong() / TURNS_UNCONFIRMED, batchBytesMax.getAsInt());
        bytesLeftOfTurn.set(turnBytes - bytes);
        return Math.floorMod(turn.incrementAndGet(), partitions);
    }
}
