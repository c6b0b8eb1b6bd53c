package io.mq.core.session;

import java.util.function.LongSupplier;

/**
 * What may still be used of an amount each second. More may be taken than there is, since nobody knows the size of what
 * comes; whoever has done so waits until it is made up for.
 *
 * <p>Safe for use by any thread.
 */
final class Bucket {

    private static final double NANOS_PER_SECOND = 1e9;

    private final LongSupplier nanoClock;

    /** Guarded by {@code this}, like what follows. It starts full; each refill cuts it to what comes in a second. */
    private double left = Double.POSITIVE_INFINITY;

    private long lastNanos;

    Bucket(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.lastNanos = nanoClock.getAsLong();
    }

    synchronized void take(long amount, long perSecond) {
        refill(perSecond);
        left -= amount;
    }

    /** How long to wait until something may be taken again; 0 for not at all. */
    synchronized long waitNanos(long perSecond) {
        refill(perSecond);
        return left >= 0 ? 0 : (long) Math.ceil(-left / perSecond * NANOS_PER_SECOND);
    }

    private void refill(long perSecond) {
        long now = nanoClock.getAsLong();
        left = Math.min(perSecond, left + (now - lastNanos) / NANOS_PER_SECOND * perSecond);
        lastNanos = now;
    }
}
