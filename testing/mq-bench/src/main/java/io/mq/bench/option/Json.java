package io.mq.bench.option;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats results as JSON, independently of the locale. */
public final class Json {

    private Json() {}

    /**
     * @param results the results in output order. Each value is a number, a nested map, or a string. Strings are not
     *     escaped, so they must not contain quotation marks.
     */
    public static String of(Map<?, ?> results) {
        return results.entrySet().stream()
                .map(entry -> "\"%s\": %s".formatted(entry.getKey(), value(entry.getValue())))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String value(Object value) {
        if (value instanceof Map<?, ?> results) {
            return of(results);
        }
        if (value instanceof Double number && !Double.isFinite(number)) {
            return "null";
        }
        return value instanceof Number ? plain(value) : "\"" + value + "\"";
    }

    /** Formats a single value without quotes. */
    static String plain(Object value) {
        return value instanceof Double number ? String.format(Locale.ROOT, "%.3f", number) : value.toString();
    }
}
