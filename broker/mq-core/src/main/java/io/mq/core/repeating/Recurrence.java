package io.mq.core.repeating;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/**
 * The times at which a schedule is due, in milliseconds since the epoch. The series has neither a start nor an end. An
 * interval is due at its anchor and at every multiple of its length before and after; a cron expression ignores the
 * anchor. Instances are immutable.
 */
public interface Recurrence {

    /** The same resolution as a cron expression's. */
    Duration INTERVAL_MIN = Duration.ofSeconds(1);

    /** A longer interval is probably a mistake in the unit. */
    Duration INTERVAL_MAX = Duration.ofDays(3660);

    /**
     * Parses a cron expression.
     *
     * @param zone an IANA time zone or an offset; empty for UTC
     * @throws BrokerException {@code INVALID_FIELD} if the zone is unknown, or the expression is malformed, ambiguous
     *     or never due
     */
    static Recurrence cron(String expression, String zone) {
        return new CronRecurrence(CronExpression.parse(expression), CronRecurrence.parseZone(zone));
    }

    /**
     * Refuses a new expression with seconds whose days of the week depend on where the week begins. {@link #cron} accepts
     * it, because stored schedules may have one.
     *
     * @param expression an expression that {@link #cron} accepts
     * @throws BrokerException {@code INVALID_FIELD}, whose metadata {@code equivalent} lists the days by name
     */
    static void requireUnambiguous(String expression) {
        CronExpression.requireUnambiguous(expression);
    }

    /**
     * Returns a fixed interval, truncated to milliseconds.
     *
     * @throws BrokerException {@code INVALID_FIELD} if the interval is out of bounds
     */
    static Recurrence every(Duration interval) {
        if (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "a schedule's interval must be between 1 second and %d days, not %s; check its unit"
                            .formatted(INTERVAL_MAX.toDays(), interval),
                    Map.of("field", "every"));
        }
        return new Interval(interval.toMillis());
    }

    /** Returns the first occurrence that is later than the given time. */
    long next(long afterMillis, long anchorMillis);

    /** Returns the last occurrence that is not later than the given time. It may precede the schedule's creation. */
    long latest(long atOrBeforeMillis, long anchorMillis);
}
