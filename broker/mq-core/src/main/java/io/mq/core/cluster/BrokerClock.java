package io.mq.core.cluster;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The broker's time of day. Its two bounds are equal unless a cluster cannot tell which of its clocks is right.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface BrokerClock {

    /** Returns the clock that decides whether something is due or has expired. */
    InstantSource earliest();

    /** Returns the clock for timestamps. */
    default InstantSource latest() {
        return earliest();
    }

    /** Returns how far this node's system clock is ahead of the more distant bound; negative if it is behind. */
    default Duration skew() {
        return Duration.ZERO;
    }

    /** Describes a skew that the operator should correct. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Returns a clock that always trusts the system clock. */
    static BrokerClock of(InstantSource system) {
        return () -> system;
    }
}
