package io.mq.web;

import io.mq.web.request.Field;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The states and verbs of queues as JSON has them: written in lower case, read in either. */
final class Words {

    private Words() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static <E extends Enum<E>> E read(String field, String text, E[] known) {
        return Stream.of(known)
                .filter(constant -> constant.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> Field.invalid(
                        field,
                        "must be one of %s, found %s"
                                .formatted(
                                        Stream.of(known).map(Words::of).collect(Collectors.joining(", ")),
                                        Field.shown(text))));
    }

    /** The same for a word that may be left out. */
    static <E extends Enum<E>> Optional<E> find(String field, String text, E[] known) {
        return given(text).map(word -> read(field, word, known));
    }

    /** Empty for null, and for what a form sends of a field that nobody has filled in. */
    static Optional<String> given(String text) {
        return Optional.ofNullable(text).filter(word -> !word.isEmpty());
    }
}
