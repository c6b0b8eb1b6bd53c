package io.mq.batch;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 250ms}, {@code 10s}, {@code 5m}, {@code 2h} and {@code 7d}, for the settings, the REST
 * API and the CLI alike. Not meant for applications.
 */
public final class DurationParser {

    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,18})\\s*([a-zA-Z]*)");

    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));

    private DurationParser() {}

    /** @throws IllegalArgumentException with a message that continues a sentence about the text */
    public static Duration parse(String text) {
        Matcher quantity = QUANTITY.matcher(text);
        require(quantity.matches(), "is not a duration such as 250ms, 10s, 5m, 2h or 7d");
        // Other tools write months as M. A retention of six minutes instead of six months would delete the data.
        require(
                !quantity.group(2).equals("M"),
                "is ambiguous, because M could mean months or minutes; write months in days, as 30d, and minutes as 5m");
        Duration unit = UNITS.get(quantity.group(2).toLowerCase(Locale.ROOT));
        require(unit != null, "needs a unit: ms, s, m, h or d");
        long count = Long.parseLong(quantity.group(1));
        require(count <= Long.MAX_VALUE / unit.toMillis(), "is too large");
        return unit.multipliedBy(count);
    }

    private static void require(boolean condition, String complaint) {
        if (!condition) {
            throw new IllegalArgumentException(complaint);
        }
    }
}
