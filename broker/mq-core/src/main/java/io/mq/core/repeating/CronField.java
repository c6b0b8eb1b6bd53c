package io.mq.core.repeating;

import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.constraint.FieldConstraintsBuilder;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.FieldValue;
import com.cronutils.model.field.value.SpecialChar;
import com.cronutils.parser.CronParserField;
import java.time.LocalDate;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The fields of a cron expression. cron-utils parses their terms, but does not evaluate them: it mishandles ranges that
 * wrap, {@code L} in a list, and {@code 31W}. Invalid text causes an {@link IllegalArgumentException}.
 */
enum CronField {
    SECOND(0, 59, "0-59"),
    MINUTE(0, 59, "0-59"),
    HOUR(0, 23, "0-23"),
    DAY_OF_MONTH(1, 31, "1-31, L, L-2, LW or 15W"),
    MONTH(1, 12, "1-12 or JAN-DEC"),
    DAY_OF_WEEK(0, 6, "0-7, SUN-SAT, FRIL or FRI#2");

    /** The parser ignores the surplus parts of terms such as {@code 1#2#3}, so the shape is checked first. */
    private static final Pattern TERM = Pattern.compile("(\\*|\\w+(-\\w+)?)(/\\d+)?|\\w+#[1-5]");

    private final int first;
    private final int last;
    private final String expected;

    CronField(int first, int last, String expected) {
        this.first = first;
        this.last = last;
        this.expected = expected;
    }

    /** Returns the matching values, one bit each. */
    long values(String text) {
        long values = 0;
        for (String term : text.split(",", -1)) {
            values |= expand(parse(term), term);
        }
        return values;
    }

    /** Returns the matching dates of one of the two day fields. */
    Predicate<LocalDate> days(String text) {
        Predicate<LocalDate> special = date -> false;
        long plain = 0;
        for (String term : text.split(",", -1)) {
            FieldExpression parsed = parse(term);
            if (parsed instanceof On on && on.getSpecialChar().getValue() != SpecialChar.NONE) {
                special = special.or(this == DAY_OF_WEEK ? dayOfWeek(on, term) : dayOfMonth(on, term));
            } else {
                plain |= expand(parsed, term);
            }
        }
        long values = plain;
        return special.or(date -> contains(values, this == DAY_OF_WEEK ? sinceSunday(date) : date.getDayOfMonth()));
    }

    static boolean contains(long values, int value) {
        return (values & (1L << value)) != 0;
    }

    private FieldExpression parse(String term) {
        if (!TERM.matcher(term).matches()) {
            throw invalid(term);
        }
        CronFieldName field = CronFieldName.valueOf(name());
        var constraints = FieldConstraintsBuilder.instance().forField(field).addHashSupport();
        try {
            return new CronParserField(field, constraints.createConstraintsInstance())
                    .parse(term)
                    .getExpression();
        } catch (IllegalArgumentException e) {
            throw invalid(term);
        }
    }

    private long expand(FieldExpression parsed, String term) {
        int size = last - first + 1;
        int step = parsed instanceof Every every ? every.getPeriod().getValue() : 1;
        if (step < 1 || step > size) {
            throw new IllegalArgumentException(
                    "the step of '%s' must be from 1 to %d; for a longer period, use an interval instead of cron"
                            .formatted(term, size));
        }
        FieldExpression range = parsed instanceof Every every ? every.getExpression() : parsed;
        int from = first;
        int to = last;
        if (range instanceof Between between) {
            from = number(between.getFrom(), term);
            to = number(between.getTo(), term);
        } else if (range instanceof On on) {
            if (on.getSpecialChar().getValue() != SpecialChar.NONE) {
                throw invalid(term);
            }
            from = number(on.getTime(), term);
            to = parsed instanceof Every ? last : from;
        }
        long values = 0;
        for (int value = from; value <= (to < from ? to + size : to); value += step) {
            values |= 1L << (first + (value - first) % size);
        }
        return values;
    }

    private Predicate<LocalDate> dayOfMonth(On on, String term) {
        SpecialChar kind = on.getSpecialChar().getValue();
        if (kind == SpecialChar.LW) {
            return date -> date.equals(nearestWeekday(date.withDayOfMonth(date.lengthOfMonth())));
        }
        if (kind == SpecialChar.W) {
            int day = number(on.getTime(), term);
            return date -> day <= date.lengthOfMonth() && date.equals(nearestWeekday(date.withDayOfMonth(day)));
        }
        int daysBefore = Math.max(0, on.getNth().getValue());
        if (kind != SpecialChar.L || on.getTime().getValue() >= 0 || daysBefore >= last) {
            throw invalid(term);
        }
        return date -> date.getDayOfMonth() == date.lengthOfMonth() - daysBefore;
    }

    private Predicate<LocalDate> dayOfWeek(On on, String term) {
        int day = number(on.getTime(), term) % 7;
        int week = on.getNth().getValue();
        return switch (on.getSpecialChar().getValue()) {
            case L -> date -> sinceSunday(date) == day && date.getDayOfMonth() + 7 > date.lengthOfMonth();
            case HASH -> date -> sinceSunday(date) == day && (date.getDayOfMonth() + 6) / 7 == week;
            default -> throw invalid(term);
        };
    }

    private static int sinceSunday(LocalDate date) {
        return date.getDayOfWeek().getValue() % 7;
    }

    /** Stays within the month. */
    private static LocalDate nearestWeekday(LocalDate date) {
        return switch (date.getDayOfWeek()) {
            case SATURDAY -> date.plusDays(date.getDayOfMonth() == 1 ? 2 : -1);
            case SUNDAY -> date.plusDays(date.getDayOfMonth() == date.lengthOfMonth() ? -2 : 1);
            default -> date;
        };
    }

    private int number(FieldValue<?> value, String term) {
        // Sunday is both 0 and 7.
        if (value.getValue() instanceof Integer number
                && number >= first
                && number <= (this == DAY_OF_WEEK ? 7 : last)) {
            return number;
        }
        throw invalid(term);
    }

    private IllegalArgumentException invalid(String term) {
        return new IllegalArgumentException("'%s' is not a valid %s; use %s, or *, a list, a range or a step"
                .formatted(term, name().toLowerCase(Locale.ROOT).replace('_', ' '), expected));
    }
}
