package io.mq.web.request;

import io.mq.core.error.BrokerException;
import io.mq.core.error.NearestName;
import io.mq.core.error.Reason;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Resolves the names of JSON members and query parameters. As in protobuf's JSON mapping, {@code dead_letter} means
 * {@code deadLetter}.
 */
final class Names {

    private static final Pattern SNAKE_CASE = Pattern.compile("[a-z][a-z0-9]*(_[a-z0-9]+)+");
    private static final Pattern UNDERSCORE_AND_LETTER = Pattern.compile("_([a-z0-9])");

    /** Error messages truncate an unknown name to this length. */
    private static final int CHARS_MAX = 100;

    /** A name that needs more edits than this to become a known name is not a typing mistake. */
    private static final int TYPO_EDITS_MAX = 2;

    private Names() {}

    /** Converts snake case to camel case, and returns any other name unchanged. */
    static String declared(String name) {
        return name.indexOf('_') >= 0 && SNAKE_CASE.matcher(name).matches()
                ? UNDERSCORE_AND_LETTER
                        .matcher(name)
                        .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT))
                : name;
    }

    /**
     * Creates the error for an undeclared name.
     *
     * @param parent the path of the enclosing object with a trailing dot, or empty
     * @param suggested the candidates for the closest match: the known names and those of nested objects
     */
    static BrokerException unknown(
            String parent, String unknown, Collection<String> known, Collection<String> suggested) {
        return unknown(parent, unknown, known, suggested, "");
    }

    /** @param advice if not empty, replaces the closest match unless the name looks like a typing mistake */
    static BrokerException unknown(
            String parent, String unknown, Collection<String> known, Collection<String> suggested, String advice) {
        String name = truncated(unknown);
        String nearest = NearestName.find(name, suggested, Integer.MAX_VALUE).orElseThrow();
        boolean isTypo = NearestName.find(name, suggested, TYPO_EDITS_MAX).isPresent();
        String nextStep = isTypo || advice.isEmpty() ? "; the closest match is " + parent + nearest : advice;
        return BrokerException.of(
                Reason.INVALID_FIELD,
                "%s is not known here%s; valid names: %s".formatted(parent + name, nextStep, String.join(", ", known)),
                Map.of("field", parent + name, "nearest", parent + nearest));
    }

    /** Creates the error for a parameter in a request that accepts none. */
    static BrokerException unexpected(String unknown, String reason) {
        return Field.invalid(truncated(unknown), "is not known here: " + reason);
    }

    static String truncated(String name) {
        if (name.isEmpty()) {
            return "''";
        }
        return name.length() <= CHARS_MAX ? name : name.substring(0, CHARS_MAX) + "…";
    }
}
