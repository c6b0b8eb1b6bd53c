package io.mq.core.repeating;

import static io.mq.core.repeating.CronField.contains;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MINUTES;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The local times that a cron expression matches, on a calendar without clock changes. */
final class CronExpression {

    /** Enough to list every minute and every hour. */
    private static final int CHARS_MAX = 256;

    /** The calendar repeats after 28 years, apart from the leap days that centuries omit. */
    private static final LocalDate CYCLE_START = LocalDate.of(2000, 1, 1);

    private static final LocalDate CYCLE_END = CYCLE_START.plusYears(28);

    private static final Pattern SPACE = Pattern.compile("[\\h\\v]+");
    private static final Pattern NUMBERED_DAY = Pattern.compile("(^|[,-])[1-7]");

    /** A step whose start or end is implied. */
    private static final Pattern OPEN_STEP = Pattern.compile("(^|,)(\\*|\\w+)/");

    /** {@code TZ=}, an IANA name, an offset, or an abbreviation such as CET. */
    private static final Pattern ZONE = Pattern.compile(
            "(?i)TZ=|[\\h(\\['\"]([A-Z]{2,20}/[A-Z]|[+-]\\d\\d|(UTC|Z|MSK|(?!SAT|SEPT|OCT|LAST)[A-Z]{1,3}T)\\b)");

    private static final Pattern FULL_NAME = Pattern.compile("(SUN|MON|TUES|WEDNES|THURS|FRI|SATUR)DAY"
            + "|JANUARY|FEBRUARY|MARCH|APRIL|JUNE|JULY|AUGUST|SEPTEMBER|OCTOBER|NOVEMBER|DECEMBER");

    private final long seconds;
    private final long minutes;
    private final long hours;
    private final long months;
    private final Predicate<LocalDate> days;
    private final boolean hasMinuteStep;

    private CronExpression(String[] fields) {
        boolean hasSeconds = fields.length > 5;
        int minute = hasSeconds ? 1 : 0;
        seconds = CronField.SECOND.values(hasSeconds ? fields[0] : "0");
        minutes = CronField.MINUTE.values(fields[minute]);
        hours = CronField.HOUR.values(fields[minute + 1]);
        months = CronField.MONTH.values(fields[minute + 3]);
        days = parseDays(fields[minute + 2], fields[minute + 4], hasSeconds);
        hasMinuteStep = Long.bitCount(minutes) == 60
                || Stream.of(fields[minute].split(","))
                        .anyMatch(term -> term.contains("/") && Long.bitCount(CronField.MINUTE.values(term)) > 1);
        require(
                firstDay(CYCLE_START, CYCLE_END).isBefore(CYCLE_END),
                "it is never due, because its months have no such day; use L for the last day of a month");
    }

    static CronExpression parse(String text) {
        try {
            require(text.length() <= CHARS_MAX, "it is longer than " + CHARS_MAX + " characters; use ranges and steps");
            return new CronExpression(split(text));
        } catch (IllegalArgumentException e) {
            String problem = ZONE.matcher(text).find()
                    ? "it names a time zone; move that to the option time_zone (timeZone in Node and REST, --time-zone"
                            + " on the command line, the ZoneId in Java)"
                    : e.getMessage();
            throw BrokerException.of(Reason.INVALID_FIELD, invalid(text, problem), Map.of("field", "cron"));
        }
    }

    /** See {@link Recurrence#requireUnambiguous}. */
    static void requireUnambiguous(String text) {
        String[] fields = split(text);
        if (fields.length == 5
                || isAnyDay(fields[5])
                || !OPEN_STEP.matcher(fields[5]).find()) {
            return;
        }
        fields[5] = Stream.of(fields[5].split(","))
                .map(term -> OPEN_STEP.matcher(term).find() ? namesOfWeekdays(term) : term)
                .collect(Collectors.joining(","));
        throw BrokerException.of(
                Reason.INVALID_FIELD,
                invalid(
                        text,
                        "a step counts from Sunday to Saturday in cron and Quartz, but from Monday to Sunday in Spring;"
                                + " list the days by name. In cron, they are " + fields[5]),
                Map.of("field", "cron", "equivalent", String.join(" ", fields)));
    }

    private static String namesOfWeekdays(String term) {
        long values = CronField.DAY_OF_WEEK.values(term);
        return IntStream.range(0, 7)
                .filter(day -> contains(values, day))
                .mapToObj(day -> DayOfWeek.SUNDAY.plus(day).name().substring(0, 3))
                .collect(Collectors.joining(","));
    }

    private static String invalid(String text, String problem) {
        return "invalid cron expression '%.80s': %s".formatted(text, problem);
    }

    private static String[] split(String text) {
        String plain = SPACE.matcher(text).replaceAll(" ").strip().toUpperCase(Locale.ROOT);
        String[] fields = FULL_NAME
                .matcher(plain.startsWith("@") ? expandNickname(plain) : plain)
                .replaceAll(name -> name.group().substring(0, 3))
                .split(" ");
        require(
                fields.length == 5 || fields.length == 6 || (fields.length == 7 && fields[6].equals("*")),
                "expected 5 fields (minute, hour, day of month, month, day of week), or 6 with the second first;"
                        + " leave out a year or a command");
        require(
                fields.length != 6 || !(fields[2].equals("?") || fields[4].equals("?")),
                "it seems to end with a year, as in AWS; remove the year, and give days of the week by name");
        return fields;
    }

    private static String expandNickname(String nickname) {
        return switch (nickname) {
            case "@HOURLY" -> "0 * * * *";
            case "@DAILY", "@MIDNIGHT" -> "0 0 * * *";
            case "@WEEKLY" -> "0 0 * * SUN";
            case "@MONTHLY" -> "0 0 1 * *";
            case "@YEARLY", "@ANNUALLY" -> "0 0 1 1 *";
            default ->
                throw new IllegalArgumentException(
                        "use @hourly, @daily, @weekly, @monthly or @yearly, or an interval instead of cron");
        };
    }

    private static Predicate<LocalDate> parseDays(String ofMonth, String ofWeek, boolean hasSeconds) {
        if (isAnyDay(ofWeek)) {
            return CronField.DAY_OF_MONTH.days(isAnyDay(ofMonth) ? "*" : ofMonth);
        }
        Predicate<LocalDate> weekdays = CronField.DAY_OF_WEEK.days(ofWeek);
        require(
                !(hasSeconds
                        && ofMonth.equals("?")
                        && NUMBERED_DAY.matcher(ofWeek).find()),
                "day 1 of the week is Sunday in Quartz, but Monday in cron and Spring; use names, such as MON-FRI");
        if (isAnyDay(ofMonth)) {
            return weekdays;
        }
        // POSIX runs on either day. Spring requires both, and so does Vixie cron if a field starts with an asterisk.
        require(
                !hasSeconds && !ofMonth.contains("*") && !ofWeek.contains("*"),
                "schedulers disagree whether both day fields must match here, or only one; set one of them to *"
                        + " (the first Monday of a month is MON#1)");
        return weekdays.or(CronField.DAY_OF_MONTH.days(ofMonth));
    }

    private static boolean isAnyDay(String field) {
        return field.equals("*") || field.equals("?") || field.equals("*/1");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    boolean matchesEveryHour() {
        return Long.bitCount(hours) == 24;
    }

    /** Returns whether this means "every hour" or "every few minutes", as opposed to certain times of the day. */
    boolean isPeriodic() {
        return hasMinuteStep || matchesEveryHour();
    }

    /** Returns the first match at or after a whole second. */
    LocalDateTime firstFrom(LocalDateTime fromInclusive) {
        LocalDateTime time = fromInclusive;
        while (true) {
            LocalDate day = firstDay(time.toLocalDate(), LocalDate.MAX);
            if (day.isAfter(time.toLocalDate())) {
                time = day.atStartOfDay();
            } else if (!contains(hours, time.getHour())) {
                time = time.truncatedTo(HOURS).plusHours(distance(hours, time.getHour(), 24));
            } else if (!contains(minutes, time.getMinute())) {
                time = time.truncatedTo(MINUTES).plusMinutes(distance(minutes, time.getMinute(), 60));
            } else if (!contains(seconds, time.getSecond())) {
                time = time.plusSeconds(distance(seconds, time.getSecond(), 60));
            } else {
                return time;
            }
        }
    }

    private LocalDate firstDay(LocalDate fromInclusive, LocalDate limit) {
        LocalDate day = fromInclusive;
        while (day.isBefore(limit)) {
            if (!contains(months, day.getMonthValue())) {
                day = day.withDayOfMonth(1).plusMonths(1);
            } else if (days.test(day)) {
                return day;
            } else {
                day = day.plusDays(1);
            }
        }
        return limit;
    }

    /** Returns the distance to the next of the values, or to the end of the field. */
    private static int distance(long values, int from, int end) {
        return Math.min(Long.numberOfTrailingZeros(values >>> from), end - from);
    }
}
