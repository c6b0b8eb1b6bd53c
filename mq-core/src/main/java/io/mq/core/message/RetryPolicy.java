package io.mq.core.message;

import java.time.Duration;

/**
 * What a queue group does with messages that fail.
 *
 * @param backoff after the first failed attempt; doubled after each further one, up to {@code backoffMax}
 * @param brakePercent a partition pauses where a larger share of its recent keys than this have failed for good
 */
public record RetryPolicy(
        int maxAttempts, Duration backoff, Duration backoffMax, AfterLastAttempt afterLastAttempt, int brakePercent) {
    public static final RetryPolicy DEFAULTS =
            new RetryPolicy(5, Duration.ofSeconds(1), Duration.ofMinutes(5), AfterLastAttempt.DEAD_LETTER, 80);

    /** Stored by position. */
    public enum AfterLastAttempt {
        DEAD_LETTER,
        PARK_KEY
    }

    public RetryPolicy {
        Bounds.require("max_attempts", maxAttempts, 1, 10_000);
        Bounds.require("brake_percent", brakePercent, 1, 100);
        backoff = Due.requireDelay("backoff", backoff);
        backoffMax = Due.requireDelay("backoff_max", backoffMax);
        if (backoff.compareTo(backoffMax) > 0) {
            throw Bounds.invalid("backoff", "must not be longer than backoff_max; give both");
        }
    }

    /** @param dice any number; it varies the answer by 20 % either way */
    public long backoffMillis(int failedAttempts, long dice) {
        long millis = backoff.toMillis();
        for (int attempt = 1; attempt < failedAttempts && millis < backoffMax.toMillis(); attempt++) {
            millis *= 2;
        }
        return Math.min(millis, backoffMax.toMillis()) * (800 + Math.floorMod(dice, 401)) / 1000;
    }

    public void pack(Packer out) {
        out.add(maxAttempts).add(backoff).add(backoffMax).add(afterLastAttempt).add(brakePercent);
    }

    public static RetryPolicy unpack(Unpacker in) {
        return new RetryPolicy(
                in.nextInt(), in.nextSpan(), in.nextSpan(), in.nextOf(AfterLastAttempt.values()), in.nextInt());
    }
}
