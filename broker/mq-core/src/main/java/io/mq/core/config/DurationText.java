package io.mq.core.config;

import java.time.Duration;

/** Formats durations in the syntax that {@link io.mq.batch.DurationParser} reads. */
public final class DurationText {

    private DurationText() {}

    /** Formats a duration, truncated to milliseconds, in the largest unit that gives a whole number. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 86_400 == 0 && seconds > 0) {
            return seconds / 86_400 + "d";
        }
        if (seconds % 3600 == 0 && seconds > 0) {
            return seconds / 3600 + "h";
        }
        return seconds % 60 == 0 && seconds > 0 ? seconds / 60 + "m" : seconds + "s";
    }
}
