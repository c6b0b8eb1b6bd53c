package io.mq.core.message.group;

import io.mq.core.message.Bounds;
import java.time.InstantSource;
import java.util.Optional;

/**
 * What holds back the deliveries to a consumer group, over all of its topics and consumers.
 *
 * @param rate the most deliveries per second, or 0 for no limit
 * @param concurrency the most leased messages, or 0 for no limit
 * @param pause the latest pause, which may have run out
 */
public record DeliveryLimits(double rate, int concurrency, Optional<GroupPause> pause) {
    public static final DeliveryLimits NONE = new DeliveryLimits(0, 0, Optional.empty());

    private static final double RATE_MIN = 0.001;
    private static final int LIMIT_MAX = 1_000_000;

    public DeliveryLimits {
        rate = requireRate(rate);
        Bounds.require("concurrency_limit", concurrency, 0, LIMIT_MAX);
    }

    static double requireRate(double rate) {
        if (rate != 0 && !(rate >= RATE_MIN && rate <= LIMIT_MAX)) {
            throw Bounds.invalid(
                    "rate_limit",
                    "must be from %s per second (3.6 per hour) to %d, or 0 for no limit"
                            .formatted(RATE_MIN, LIMIT_MAX));
        }
        // equals() would distinguish -0.0 from 0.0.
        return Math.abs(rate);
    }

    /** Returns whether there is a rate limit or a concurrency limit. */
    public boolean throttles() {
        return rate > 0 || concurrency > 0;
    }

    /** Returns the pause if it is in effect. */
    public Optional<GroupPause> activePause(InstantSource clock) {
        return pause.isEmpty() || pause.get().hasEndedAt(clock.millis()) ? Optional.empty() : pause;
    }
}
