package io.mq.core.repeating;

import io.mq.core.error.BrokerException;
import io.mq.core.error.NearestName;
import io.mq.core.error.Reason;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Map;

/**
 * Maps the local times of a cron expression to a time zone.
 *
 * <p>Times that a clock change skips are due once, at the change, unless the expression matches every hour anyway.
 * Times that a change repeats are due the first time only, unless the expression {@linkplain CronExpression#isPeriodic
 * is periodic}.
 */
record CronRecurrence(CronExpression expression, ZoneRules zone) implements Recurrence {

    /** Longer than any IANA name. Bounds the search for a similar one. */
    private static final int ZONE_CHARS_MAX = 64;

    static ZoneRules parseZone(String zone) {
        try {
            return (zone.isBlank() ? ZoneOffset.UTC : ZoneId.of(zone.strip())).getRules();
        } catch (DateTimeException e) {
            String name = zone.substring(0, Math.min(zone.length(), ZONE_CHARS_MAX));
            String example = NearestName.find(name, ZoneId.getAvailableZoneIds(), name.length() / 4)
                    .orElse("America/New_York");
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "unknown time zone '%s'; use an IANA name, such as %s".formatted(name, example),
                    Map.of("field", "time_zone"));
        }
    }

    @Override
    public long next(long afterMillis, long anchorMillis) {
        Instant after = Instant.ofEpochSecond(Math.floorDiv(afterMillis, 1000));
        ZoneOffset offset = zone.getOffset(after);
        ZoneOffsetTransition change = zone.nextTransition(after);
        LocalDateTime from = LocalDateTime.ofInstant(after.plusSeconds(1), offset);
        while (true) {
            LocalDateTime match = expression.firstFrom(skipRepeated(from, offset));
            if (change == null || match.isBefore(change.getDateTimeBefore())) {
                return match.toInstant(offset).toEpochMilli();
            }
            if (match.isBefore(change.getDateTimeAfter()) && !expression.matchesEveryHour()) {
                return change.getInstant().toEpochMilli();
            }
            from = change.getDateTimeAfter();
            offset = change.getOffsetAfter();
            change = zone.nextTransition(change.getInstant());
        }
    }

    private LocalDateTime skipRepeated(LocalDateTime time, ZoneOffset offset) {
        ZoneOffsetTransition change = zone.getTransition(time);
        boolean isRepeated = change != null && change.isOverlap() && offset.equals(change.getOffsetAfter());
        return isRepeated && !expression.isPeriodic() ? change.getDateTimeBefore() : time;
    }

    /** Searches with {@link #next}, so that the two cannot disagree. */
    @Override
    public long latest(long atOrBeforeMillis, long anchorMillis) {
        long latest = Long.MAX_VALUE;
        long span = 500;
        while (latest > atOrBeforeMillis) {
            span *= 2;
            latest = next(atOrBeforeMillis - span, anchorMillis);
        }
        // The result is less than one span after latest.
        while (next(latest, anchorMillis) <= atOrBeforeMillis) {
            span /= 2;
            long later = next(latest + span - 1, anchorMillis);
            if (later <= atOrBeforeMillis) {
                latest = later;
            }
        }
        return latest;
    }
}
