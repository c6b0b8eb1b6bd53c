package io.mq.core.message.schedule;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** When a schedule is due: by a cron expression in a time zone, or at an interval. The unused parts are empty or zero. */
public record Timing(String cron, String zone, Duration interval) {

    public Timing {
        cron = cron.strip();
        zone = zone.isBlank() && !cron.isEmpty() ? "UTC" : zone.strip();
        interval = interval.truncatedTo(ChronoUnit.MILLIS);
    }

    /** @param zone empty for UTC */
    public static Timing cron(String expression, String zone) {
        return new Timing(expression, zone, Duration.ZERO);
    }

    public static Timing every(Duration interval) {
        return new Timing("", "", interval);
    }

    public boolean isCron() {
        return !cron.isEmpty();
    }
}
