package io.mq.web.request;

import io.mq.core.error.BrokerException;
import io.mq.core.error.NearestName;
import io.mq.core.error.Reason;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** How members and parameters are called: {@code deadLetter}, and {@code dead_letter} as in protobuf's JSON. */
final class Names {

    private static final Pattern SNAKE_CASE = Pattern.compile("[a-z][a-z0-9]*(_[a-z0-9]+)+");
    private static final Pattern UNDERSCORE_AND_LETTER = Pattern.compile("_([a-z0-9])");

    /** As much of an unknown name as is told. */
    private static final int CHARS_MAX = 100;

    private Names() {}

    /** The name as it is declared, of either spelling; any other name as it is. */
    static String declared(String name) {
        return name.indexOf('_') >= 0 && SNAKE_CASE.matcher(name).matches()
                ? UNDERSCORE_AND_LETTER
                        .matcher(name)
                        .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT))
                : name;
    }

    /**
     * Refuses a name that nobody has declared.
     *
     * @param parent what the name stands in, with a dot at its end, or nothing
     * @param suggested those among which the nearest is looked for: the known ones, and those of the objects in them
     */
    static BrokerException unknown(
            String parent, String unknown, Collection<String> known, Collection<String> suggested) {
        String name = told(unknown);
        String nearest = NearestName.find(name, suggested, Integer.MAX_VALUE).orElseThrow();
        return BrokerException.of(
                Reason.INVALID_FIELD,
                "%s is not known here; the nearest is %s, of: %s"
                        .formatted(parent + name, parent + nearest, String.join(", ", known)),
                Map.of("field", parent + name, "nearest", parent + nearest));
    }

    /** Refuses a name where there are none, and says why. */
    static BrokerException unexpected(String unknown, String reason) {
        return Field.invalid(told(unknown), "is not known here: " + reason);
    }

    private static String told(String name) {
        if (name.isEmpty()) {
            return "''";
        }
        return name.length() <= CHARS_MAX ? name : name.substring(0, CHARS_MAX) + "…";
    }
}
