package io.mq.core.filter;

import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** What operators make of values. Text counts as a number or a truth value where it meets one and reads as one. */
final class Values {

    /** Digits with a fraction, an exponent, both or neither. */
    static final String DECIMAL = "(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?+";

    private static final Pattern WHOLE = Pattern.compile("[+-]?\\d{1,19}");
    private static final Pattern NUMBER = Pattern.compile("[+-]?" + DECIMAL);

    /** Far more than a double tells apart. Longer text is not worth parsing for each message. */
    private static final int NUMBER_LENGTH_MAX = 64;

    private Values() {}

    /** Null where the value is neither true nor false. */
    static Boolean truth(Object value) {
        if (value instanceof String text && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
            return Boolean.valueOf(text);
        }
        return value instanceof Boolean truth ? truth : null;
    }

    static Boolean not(Object value) {
        Boolean truth = truth(value);
        return truth == null ? null : !truth;
    }

    /** Null where the value is no number. */
    static Number number(Object value) {
        if (!(value instanceof String text) || text.length() > NUMBER_LENGTH_MAX) {
            return value instanceof Number number ? number : null;
        }
        if (WHOLE.matcher(text).matches()) {
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException tooLarge) {
                return Double.valueOf(text);
            }
        }
        return NUMBER.matcher(text).matches() ? Double.valueOf(text) : null;
    }

    /** @param wanted true for {@code =}, false for {@code <>}; both are false of unlike values */
    static Boolean equal(Object left, Object right, boolean wanted) {
        if (left == null || right == null) {
            return null;
        }
        if (left instanceof Number || right instanceof Number) {
            return ordered(left, right, order -> (order == 0) == wanted);
        }
        if (left instanceof Boolean || right instanceof Boolean) {
            Boolean a = truth(left);
            Boolean b = truth(right);
            return a != null && b != null && a.equals(b) == wanted;
        }
        return left.equals(right) == wanted;
    }

    /** @param wanted is given what a comparator answers */
    static Boolean ordered(Object left, Object right, IntPredicate wanted) {
        if (left == null || right == null) {
            return null;
        }
        Number a = number(left);
        Number b = number(right);
        if (a instanceof Long x && b instanceof Long y) {
            return wanted.test(x.compareTo(y));
        }
        // Adding zero turns -0.0 into 0.0, which Double.compare would tell apart.
        return a != null && b != null && wanted.test(Double.compare(a.doubleValue() + 0.0, b.doubleValue() + 0.0));
    }

    /** Null where an operand or the result is no number. Whole numbers that would overflow go on as doubles. */
    static Number calculate(Object left, char operator, Object right) {
        Number a = number(left);
        Number b = number(right);
        if (a == null || b == null) {
            return null;
        }
        double near = switch (operator) {
            case '+' -> a.doubleValue() + b.doubleValue();
            case '-' -> a.doubleValue() - b.doubleValue();
            case '*' -> a.doubleValue() * b.doubleValue();
            default -> a.doubleValue() / b.doubleValue();
        };
        if (!Double.isFinite(near)) {
            return null;
        }
        if (!(a instanceof Long x && b instanceof Long y)) {
            return near;
        }
        try {
            return switch (operator) {
                case '+' -> Math.addExact(x, y);
                case '-' -> Math.subtractExact(x, y);
                case '*' -> Math.multiplyExact(x, y);
                default -> y == -1 ? Math.negateExact(x) : x / y;
            };
        } catch (ArithmeticException overflow) {
            return near;
        }
    }
}
