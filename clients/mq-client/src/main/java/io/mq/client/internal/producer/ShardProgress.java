package io.mq.client.internal.producer;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks whether one shard stores a producer's batches, so that messages without a key can avoid a shard that does not.
 *
 * <p>Confined to the event loop, except for {@link #assigned} and {@link #accepts}.
 */
final class ShardProgress {

    /** Longer than a busy shard takes from one commit to the next. */
    static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private final LongSupplier nanoClock;

    /** The buffer space that messages without a key have taken since the last progress. */
    private final AtomicLong assignedBytes = new AtomicLong();

    private volatile boolean isOpen;
    private volatile boolean isOverdue;
    private boolean isWaiting;
    private long waitingSinceNanos;

    ShardProgress(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void opened() {
        advanced(false);
        isOpen = true;
    }

    void interrupted() {
        isOpen = false;
    }

    void assigned(int bytes) {
        assignedBytes.addAndGet(bytes);
    }

    void sent() {
        if (!isWaiting) {
            waitingSinceNanos = nanoClock.getAsLong();
            isWaiting = true;
        }
    }

    /** Records that a batch was stored, or will not be retried. */
    void advanced(boolean hasMoreInFlight) {
        assignedBytes.set(0);
        waitingSinceNanos = nanoClock.getAsLong();
        isWaiting = hasMoreInFlight;
        isOverdue = false;
    }

    /** Called periodically, so that a send need not read the clock. */
    void checkWait() {
        isOverdue = isWaiting && nanoClock.getAsLong() - waitingSinceNanos >= WAIT_MAX.toNanos();
    }

    /** @param bytesMax the shard's share of the buffer, which a fast producer fills long before {@link #WAIT_MAX} */
    boolean accepts(long bytesMax) {
        return isOpen && assignedBytes.get() < bytesMax && !isOverdue;
    }
}
