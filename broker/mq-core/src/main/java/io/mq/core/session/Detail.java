package io.mq.core.session;

import io.mq.core.config.DurationText;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an audited change did, such as {@code partitions: 1 → 4; retention: none → 7d}. It must not contain payloads,
 * keys, header values, failure reasons or secrets.
 *
 * <p>Immutable. Long values and collections are shortened, so that they do not displace the other parts.
 */
final class Detail {

    /** The start of a chain. A change whose whole detail is empty has changed nothing. */
    static final Detail EMPTY = new Detail("");

    private static final int VALUE_CHARS_MAX = 300;
    private static final int ITEMS_MAX = 10;
    private static final Duration MILLIS_MAX = Duration.ofMillis(Long.MAX_VALUE);
    private static final String NONE = "none";

    private final String text;

    private Detail(String text) {
        this.text = text;
    }

    /** Returns a statement that needs no value, such as "password set". */
    static Detail of(String statement) {
        return new Detail(statement);
    }

    /** Returns "name: value". Null, and an empty text, optional or collection, read "none". */
    static Detail of(String name, Object value) {
        return new Detail(name + ": " + text(value));
    }

    /** Returns "name: value" for each entry. */
    static Detail of(Map<String, ?> values) {
        return values.entrySet().stream()
                .map(entry -> of(entry.getKey(), entry.getValue()))
                .reduce(EMPTY, Detail::and);
    }

    /** Returns "name: old → new", or {@link #EMPTY} if the values are equal. */
    static Detail changed(String name, Object before, Object after) {
        return Objects.equals(before, after) ? EMPTY : new Detail(name + ": " + text(before) + " → " + text(after));
    }

    /** Returns "name: old → new" for each name whose value differs. */
    static Detail changed(Map<String, ?> before, Map<String, ?> after) {
        return Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .map(name -> changed(name, before.get(name), after.get(name)))
                .reduce(EMPTY, Detail::and);
    }

    Detail and(Detail other) {
        return isEmpty() ? other : other.isEmpty() ? this : new Detail(text + "; " + other.text);
    }

    Detail and(String name, Object value) {
        return and(of(name, value));
    }

    Detail andChanged(String name, Object before, Object after) {
        return and(changed(name, before, after));
    }

    /** Returns this detail if the condition holds, and otherwise {@link #EMPTY}. */
    Detail onlyIf(boolean condition) {
        return condition ? this : EMPTY;
    }

    boolean isEmpty() {
        return text.isEmpty();
    }

    private static String text(Object value) {
        return switch (value) {
            case null -> NONE;
            case Optional<?> optional -> text(optional.orElse(null));
            case Duration span when span.abs().compareTo(MILLIS_MAX) <= 0 -> DurationText.format(span);
            case Collection<?> items when items.isEmpty() -> NONE;
            case Collection<?> items ->
                items.stream().limit(ITEMS_MAX).map(Detail::text).collect(Collectors.joining(", "))
                        + (items.size() > ITEMS_MAX ? " and %d more".formatted(items.size() - ITEMS_MAX) : "");
            default -> {
                String text = value.toString();
                yield text.isEmpty() ? NONE : shortened(text, VALUE_CHARS_MAX);
            }
        };
    }

    static String shortened(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(charsMax - 1)) ? charsMax - 1 : charsMax) + "…";
    }

    @Override
    public String toString() {
        return text;
    }
}
