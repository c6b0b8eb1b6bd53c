package io.mq.core.message;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.time.Instant;

/** When a message is to join its topic. */
public sealed interface Due {
    Due NOW = new After(Duration.ZERO);

    /**
     * How long it has to wait; zero where its time has passed.
     *
     * @throws BrokerException {@link Reason#INVALID_FIELD} for more than a year
     */
    Duration from(Instant now);

    record After(Duration delay) implements Due {
        @Override
        public Duration from(Instant now) {
            return requireDelay("delay", delay);
        }
    }

    record At(Instant time) implements Due {
        @Override
        public Duration from(Instant now) {
            return time.isAfter(now) ? requireDelay("deliver_at", Duration.between(now, time)) : Duration.ZERO;
        }
    }

    static Duration requireDelay(String field, Duration delay) {
        return Bounds.require(field, delay, Duration.ZERO, Duration.ofDays(366), "0 to 366 days ahead");
    }
}
