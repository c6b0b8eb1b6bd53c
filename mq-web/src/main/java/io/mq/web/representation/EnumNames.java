package io.mq.web.representation;

import io.mq.web.request.Field;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts enum constants to and from their names in JSON. Output is in lower case; input is case-insensitive. */
public final class EnumNames {

    private EnumNames() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    public static <E extends Enum<?>> E read(String field, String text, E[] known) {
        return Stream.of(known)
                .filter(constant -> constant.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> Field.invalid(
                        field,
                        "must be one of %s, found %s"
                                .formatted(
                                        Stream.of(known).map(EnumNames::of).collect(Collectors.joining(", ")),
                                        Field.quoted(text))));
    }

    /** Like {@link #read}, for an optional value. */
    public static <E extends Enum<E>> Optional<E> find(String field, String text, E[] known) {
        return given(text).map(word -> read(field, word, known));
    }

    /** Returns empty for null and for the empty string, which a form sends for a blank field. */
    public static Optional<String> given(String text) {
        return Optional.ofNullable(text).filter(word -> !word.isEmpty());
    }
}
