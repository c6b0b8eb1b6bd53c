package io.mq.client;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;

/**
 * When a repeating schedule publishes. Start with {@link #cron(String, ZoneId)} or {@link #every(Duration)}.
 *
 * @param cron the cron expression; empty for an interval
 * @param timeZone the name of the cron expression's time zone
 * @param every the interval; empty for a cron expression
 * @param missed what to publish after downtime
 */
public record ScheduleTiming(
        Optional<String> cron, Optional<String> timeZone, Optional<Duration> every, Missed missed) {

    /** How many of the occurrences that were missed during downtime are published afterwards. */
    public enum Missed {
        /** One, however many were missed. The default. */
        ONE,
        /** None. The schedule continues with its next occurrence. */
        NONE
    }

    /** Returns the times of a cron expression, which has 5 fields, or 6 with the second first. */
    public static ScheduleTiming cron(String expression, ZoneId zone) {
        return new ScheduleTiming(Optional.of(expression), Optional.of(zone.getId()), Optional.empty(), Missed.ONE);
    }

    /** Returns the times of a cron expression in UTC. */
    public static ScheduleTiming cron(String expression) {
        return cron(expression, ZoneId.of("UTC"));
    }

    /** Returns a fixed interval of at least one second. The first occurrence is one interval after the declaration. */
    public static ScheduleTiming every(Duration interval) {
        return new ScheduleTiming(Optional.empty(), Optional.empty(), Optional.of(interval), Missed.ONE);
    }

    /** Returns a copy with this policy for missed occurrences. */
    public ScheduleTiming withMissed(Missed policy) {
        return new ScheduleTiming(cron, timeZone, every, Objects.requireNonNull(policy, "policy"));
    }
}
