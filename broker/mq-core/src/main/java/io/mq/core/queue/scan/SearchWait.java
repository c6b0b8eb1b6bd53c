package io.mq.core.queue.scan;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits how long a group's less urgent messages wait for {@link PrioritySearch}es. The partitions of a topic share the
 * limit, because a search in one of them holds back all. Thread-safe.
 */
final class SearchWait {
    /** Below {@code Poll.EXTRA_WAIT_MAX}, so that no poll ends empty. */
    private static final long NANOS_MAX = Duration.ofMillis(1500).toNanos();

    /** A new wait needs this much, because nothing wakes the dispatcher at the moment when the time runs out. */
    private static final long NANOS_MIN = Duration.ofMillis(100).toNanos();

    /** The waiting time is restored at a tenth of real time, so that repeated searches cannot stall a queue. */
    private static final int RESTORE_DIVISOR = 10;

    /** Each admitted message restores this much, because a search that finds many keeps the workers busy. */
    private static final long NANOS_PER_MESSAGE = Duration.ofMillis(1).toNanos();

    private final LongSupplier nanoClock;
    private long leftNanos = NANOS_MAX;
    private long accountedNanos;
    private int searches;

    SearchWait(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.accountedNanos = nanoClock.getAsLong();
    }

    synchronized boolean isAllowed() {
        account();
        return leftNanos > (searches > 0 ? 0 : NANOS_MIN);
    }

    synchronized void searchStarted() {
        account();
        searches++;
    }

    synchronized void searchEnded(int admitted) {
        account();
        searches--;
        leftNanos = Math.min(NANOS_MAX, leftNanos + admitted * NANOS_PER_MESSAGE);
    }

    private void account() {
        long elapsed = nanoClock.getAsLong() - accountedNanos;
        accountedNanos += elapsed;
        leftNanos = searches > 0
                ? Math.max(0, leftNanos - elapsed)
                : Math.min(NANOS_MAX, leftNanos + elapsed / RESTORE_DIVISOR);
    }
}
