package io.mq.client;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Chooses the partitions of messages without a key. Partitions take turns, and a turn is the longer the more is
 * unconfirmed: a trickle changes partitions with each message, a burst is still spread, and a flood fills one batch after
 * the other instead of a thousand at once.
 *
 * <p>Safe for use by any thread. Threads that meet at the end of a turn may cut the next one short, which does no harm.
 */
final class KeylessTurns {

    /** What is unconfirmed lies in at least so many turns, so that several consumers get some of a burst. */
    private static final int TURNS_UNCONFIRMED = 8;

    private final LongSupplier unconfirmedBytes;
    private final IntSupplier batchBytesMax;

    private final AtomicInteger turn = new AtomicInteger(-1);
    private final AtomicLong bytesLeftOfTurn = new AtomicLong();

    /** @param batchBytesMax what the messages of a batch may have together */
    KeylessTurns(LongSupplier unconfirmedBytes, IntSupplier batchBytesMax) {
        this.unconfirmedBytes = unconfirmedBytes;
        this.batchBytesMax = batchBytesMax;
    }

    /** @param bytes that the message adds to a batch */
    int choose(int bytes, int partitions) {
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
