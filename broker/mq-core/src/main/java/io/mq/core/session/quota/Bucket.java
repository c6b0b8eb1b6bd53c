package io.mq.core.session.quota;

import java.util.function.LongSupplier;

/**
 * A token bucket that enforces a per-second rate. The size of a request is not known in advance, so tokens are taken
 * afterwards and the balance may become negative. The client must then wait until the balance is back at zero.
 *
 * <p>Thread-safe.
 */
final class Bucket {

    private static final double NANOS_PER_SECOND = 1e9;

    private final LongSupplier nanoClock;

    /**
     * The token balance, which starts full. Each refill caps it at one second's worth of tokens. This field and the
     * next are guarded by {@code this}.
     */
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

    /** Returns the time until the balance is no longer negative, or 0 if no wait is needed. */
    synchronized long waitNanos(long perSecond) {
        refill(perSecond);
        return left >= 0 ? 0 : (long) Math.ceil(-left / perSecond * NANOS_PER_SECOND);
    }

    private void refill(long perSecond) {
        long now = nanoClock.getAsLong();
        left = Math.min((double) perSecond, left + (now - lastNanos) / NANOS_PER_SECOND * perSecond);
        lastNanos = now;
    }
}
