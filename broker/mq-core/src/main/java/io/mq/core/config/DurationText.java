package io.mq.core.config;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;

/** Parses and formats durations such as {@code 250ms}, {@code 10s}, {@code 5m}, {@code 2h} and {@code 7d}. */
public final class DurationText {

    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));

    private DurationText() {}

    /** @throws IllegalArgumentException if the text is not a valid duration */
    public static Duration parse(String text) {
        Matcher quantity = Parsers.quantity(text, "is not a duration such as 250ms, 10s, 5m, 2h or 7d");
        Duration unit = UNITS.get(quantity.group(2).toLowerCase(Locale.ROOT));
        Parsers.require(unit != null, "needs a unit: ms, s, m, h or d");
        try {
            Duration duration = unit.multipliedBy(Long.parseLong(quantity.group(1)));
            Parsers.require(duration.toMillis() >= 0, "is too large");
            return duration;
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        }
    }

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
