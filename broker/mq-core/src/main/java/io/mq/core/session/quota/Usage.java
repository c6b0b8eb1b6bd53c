package io.mq.core.session.quota;

import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts the messages and bytes that one user has published, or consumed, on this node, and applies the user's rate
 * limits to them.
 *
 * <p>Thread-safe.
 */
public final class Usage {

    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final QuotaLimit messageBound;
    private final QuotaLimit byteBound;
    private final Bucket messageBucket;
    private final Bucket byteBucket;

    Usage(QuotaLimit messageBound, QuotaLimit byteBound, LongSupplier nanoClock) {
        this.messageBound = messageBound;
        this.byteBound = byteBound;
        this.messageBucket = new Bucket(nanoClock);
        this.byteBucket = new Bucket(nanoClock);
    }

    public long messages() {
        return messages.sum();
    }

    public long bytes() {
        return bytes.sum();
    }

    public void add(int count, long size, Optional<Quota> quota) {
        messages.add(count);
        bytes.add(size);
        if (quota.isPresent()) {
            quota.get().max(messageBound).ifPresent(perSecond -> messageBucket.take(count, perSecond));
            quota.get().max(byteBound).ifPresent(perSecond -> byteBucket.take(size, perSecond));
        }
    }

    /** Returns the time until the user is within both the message rate and the byte rate again. */
    public long waitNanos(Optional<Quota> quota) {
        return quota.isEmpty() ? 0 : Math.max(waitNanos(messageBound, quota.get()), waitNanos(byteBound, quota.get()));
    }

    private long waitNanos(QuotaLimit bound, Quota quota) {
        OptionalLong perSecond = quota.max(bound);
        Bucket bucket = bound == messageBound ? messageBucket : byteBucket;
        return perSecond.isEmpty() ? 0 : bucket.waitNanos(perSecond.getAsLong());
    }

    /** @throws BrokerException {@link Reason#QUOTA_EXCEEDED} if the user is currently over a rate limit */
    public void requireQuota(Optional<Quota> quota) {
        if (quota.isEmpty()) {
            return;
        }
        long forMessages = waitNanos(messageBound, quota.get());
        long forBytes = waitNanos(byteBound, quota.get());
        if (forMessages > 0 || forBytes > 0) {
            QuotaLimit bound = forMessages > forBytes ? messageBound : byteBound;
            throw bound.exceeded(quota.get().max(bound).orElseThrow(), "send or read less")
                    .retryAfter(Duration.ofNanos(Math.max(forMessages, forBytes)));
        }
    }
}
