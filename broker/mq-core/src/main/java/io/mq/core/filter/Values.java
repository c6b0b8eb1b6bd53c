package io.mq.core.filter;

import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Implements the operators and type conversions of filters. Strings are converted to numbers or booleans where an
 * operator needs them. For example, {@code count > 5} reads the header value "007" as 7.
 */
final class Values {

    /** Matches an unsigned decimal number with an optional fraction and exponent. */
    static final String DECIMAL = "(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?+";

    private static final Pattern WHOLE = Pattern.compile("[+-]?\\d{1,19}");
    private static final Pattern NUMBER = Pattern.compile("[+-]?" + DECIMAL);

    /**
     * Longer strings are not parsed as numbers, to bound the cost per message. The limit allows far more digits than a
     * double can represent.
     */
    private static final int NUMBER_LENGTH_MAX = 64;

    /** A string of the strict dialect, which is never converted to another type. */
    record Text(String value) {
        static Text orNull(String value) {
            return value == null ? null : new Text(value);
        }
    }

    /** A JSON object, array or oversized value. It is not NULL, but every comparison with it is unknown. */
    static final Object OPAQUE = new Object();

    private Values() {}

    static boolean isUnknown(Object value) {
        return value == null || value == OPAQUE;
    }

    /** Tests a string. Returns null for a value of another type. */
    static Boolean test(Object value, Predicate<String> condition) {
        return unwrapped(value) instanceof String text ? condition.test(text) : null;
    }

    static Object unwrapped(Object value) {
        return value instanceof Text text ? text.value : value;
    }

    /** Converts a value to a boolean, or returns null if that is not possible. */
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

    /** Converts a value to a number, or returns null if that is not possible. */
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

    /** @param wanted true for {@code =}, false for {@code <>}; both operators yield false for incompatible types */
    static Boolean equal(Object left, Object right, boolean wanted) {
        if (isUnknown(left) || isUnknown(right)) {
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
        return unwrapped(left).equals(unwrapped(right)) == wanted;
    }

    /** @param wanted tests the comparison result, which is negative, zero or positive */
    static Boolean ordered(Object left, Object right, IntPredicate wanted) {
        if (isUnknown(left) || isUnknown(right)) {
            return null;
        }
        Number a = number(left);
        Number b = number(right);
        if (a == null || b == null) {
            return false;
        }
        if (isExact(a) && isExact(b)) {
            return wanted.test(Long.compare(a.longValue(), b.longValue()));
        }
        double x = promoted(a, b);
        double y = promoted(b, a);
        if (Double.isNaN(x) || Double.isNaN(y)) {
            // Only <> is true for NaN.
            return wanted.test(-1) && wanted.test(1);
        }
        // Adding zero turns -0.0 into 0.0, because Double.compare treats the two as different.
        return wanted.test(Double.compare(x + 0.0, y + 0.0));
    }

    private static boolean isExact(Number number) {
        return number instanceof Long || number instanceof Integer;
    }

    /** Rounds an operand of an approximate operation to a float, unless one of the operands is a double. */
    private static double promoted(Number operand, Number other) {
        return operand instanceof Double || other instanceof Double ? operand.doubleValue() : operand.floatValue();
    }

    private static double approximate(double a, char operator, double b) {
        return switch (operator) {
            case '+' -> a + b;
            case '-' -> a - b;
            case '*' -> a * b;
            default -> a / b;
        };
    }

    /**
     * Applies an arithmetic operator with Java's numeric promotion (JLS 5.6) and overflow. Returns null if an operand
     * is not a number, or an integer is divided by zero.
     */
    static Number calculateAsJava(Object left, char operator, Object right) {
        Number a = number(left);
        Number b = number(right);
        if (a == null || b == null) {
            return null;
        }
        if (a instanceof Double || b instanceof Double) {
            return approximate(a.doubleValue(), operator, b.doubleValue());
        }
        if (a instanceof Float || b instanceof Float) {
            return (float) approximate(a.floatValue(), operator, b.floatValue());
        }
        if (operator == '/' && b.longValue() == 0) {
            return null;
        }
        long exact = switch (operator) {
            case '+' -> a.longValue() + b.longValue();
            case '-' -> a.longValue() - b.longValue();
            case '*' -> a.longValue() * b.longValue();
            default -> a.longValue() / b.longValue();
        };
        if (a instanceof Integer && b instanceof Integer) {
            return (int) exact;
        }
        return exact;
    }

    /**
     * Applies an arithmetic operator. Returns null if an operand is not a number or the result is not finite. An
     * integer operation that overflows returns a double.
     */
    static Number calculate(Object left, char operator, Object right) {
        Number a = number(left);
        Number b = number(right);
        if (a == null || b == null) {
            return null;
        }
        double near = approximate(a.doubleValue(), operator, b.doubleValue());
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
