package io.mq.core.message.group;

import io.mq.core.message.Bounds;
import io.mq.core.message.Due;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.time.Duration;

/**
 * Defines how a queue group handles failed messages.
 *
 * @param maxAttempts {@link #UNLIMITED} becomes the largest {@code int}, so that comparisons need no special case
 * @param backoff the delay after the first failed attempt; it doubles with each further failure, up to
 *     {@code backoffMax}
 * @param brakePercent the circuit breaker pauses a partition when more than this percentage of its recent keys have
 *     failed permanently
 */
public record RetryPolicy(
        int maxAttempts, Duration backoff, Duration backoffMax, AfterLastAttempt afterLastAttempt, int brakePercent) {
    /** The value of {@code max_attempts} that stands for no limit in the APIs. */
    public static final int UNLIMITED = -1;

    public static final RetryPolicy DEFAULTS =
            new RetryPolicy(5, Duration.ofSeconds(1), Duration.ofMinutes(5), AfterLastAttempt.DEAD_LETTER, 80);

    /** What happens to a message when its last attempt fails. Stored by ordinal. */
    public enum AfterLastAttempt {
        DEAD_LETTER,
        PARK_KEY
    }

    public RetryPolicy {
        if (maxAttempts == UNLIMITED || maxAttempts == Integer.MAX_VALUE) {
            maxAttempts = Integer.MAX_VALUE;
        } else if (maxAttempts < 1 || maxAttempts > 10_000) {
            throw Bounds.invalid("max_attempts", "must be from 1 to 10000, or -1 for no limit, found " + maxAttempts);
        }
        Bounds.require("brake_percent", brakePercent, 1, 100);
        backoff = Due.requireDelay("backoff", backoff);
        backoffMax = Due.requireDelay("backoff_max", backoffMax);
        if (backoff.compareTo(backoffMax) > 0) {
            throw Bounds.invalid("backoff", "must not be longer than backoff_max; specify both");
        }
    }

    public boolean isUnlimited() {
        return maxAttempts == Integer.MAX_VALUE;
    }

    /** Returns the limit as reported to clients. */
    public int shownMaxAttempts() {
        return isUnlimited() ? UNLIMITED : maxAttempts;
    }

    /**
     * Returns the delay before the next attempt.
     *
     * @param jitterSeed a pseudo-random number that selects the jitter, which is up to 20 % in either direction
     */
    public long backoffMillis(int failedAttempts, long jitterSeed) {
        long millis = backoff.toMillis();
        for (int attempt = 1; attempt < failedAttempts && millis > 0 && millis < backoffMax.toMillis(); attempt++) {
            millis *= 2;
        }
        return Math.min(millis, backoffMax.toMillis()) * (800 + Math.floorMod(jitterSeed, 401)) / 1000;
    }

    public void pack(Packer out) {
        out.add(maxAttempts).add(backoff).add(backoffMax).add(afterLastAttempt).add(brakePercent);
    }

    public static RetryPolicy unpack(Unpacker in) {
        return new RetryPolicy(
                in.nextInt(), in.nextDuration(), in.nextDuration(), in.nextOf(AfterLastAttempt.values()), in.nextInt());
    }
}
