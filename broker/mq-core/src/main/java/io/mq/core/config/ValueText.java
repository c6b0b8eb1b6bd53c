package io.mq.core.config;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Preprocesses the text of a setting by removing surrounding whitespace and quotes, and by expanding references.
 *
 * <p>As in MicroProfile Config, {@code ${NAME}} expands to the value of another setting, a system property or an
 * environment variable. {@code ${NAME:text}} expands to {@code text} if the name is undefined.
 */
final class ValueText {

    /**
     * Matches a reference such as {@code ${NAME}}. If references are nested, matches only the innermost, which is
     * therefore expanded first.
     */
    private static final Pattern EXPRESSION = Pattern.compile("\\$\\{(?:env:|sys:)?([^{}:]+)(?::([^{}]*))?}");

    /** Matches a variable reference that a shell, systemd or Kubernetes has left unexpanded. */
    private static final Pattern UNREPLACED = Pattern.compile("\\$\\{|\\$\\([^)]*\\)|\\$[A-Z_][A-Z0-9_]*");

    private static final Pattern QUOTED = Pattern.compile("\"(.*)\"|'(.*)'|“(.*)”", Pattern.DOTALL);

    private static final int DEPTH_MAX = 10;

    private ValueText() {}

    /**
     * @param source looks up the value of a referenced name
     * @throws IllegalArgumentException if a reference is undefined, circular or malformed
     */
    static String resolve(String text, Function<String, Optional<String>> source) {
        return resolve(text, source, 0);
    }

    private static String resolve(String text, Function<String, Optional<String>> source, int depth) {
        Parsers.require(depth < DEPTH_MAX, "refers to itself");
        String resolved = unquoted(text.strip());
        if (resolved.equals("~") || resolved.startsWith("~/")) {
            resolved = "${HOME}" + resolved.substring(1);
        }
        Matcher expression = EXPRESSION.matcher(resolved);
        while (expression.find()) {
            String value = source.apply(expression.group(1))
                    .or(() -> Optional.ofNullable(expression.group(2)))
                    .map(found -> resolve(found, source, depth + 1))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "refers to %s, which is not a setting, system property or environment variable"
                                    .formatted(expression.group())));
            resolved = resolved.substring(0, expression.start()) + value + resolved.substring(expression.end());
            expression.reset(resolved);
        }
        Matcher unreplaced = UNREPLACED.matcher(resolved);
        Parsers.require(!unreplaced.find(), "contains an unexpanded expression; write it as ${NAME}");
        return resolved;
    }

    private static String unquoted(String text) {
        Matcher quoted = QUOTED.matcher(text);
        if (!quoted.matches()) {
            return text;
        }
        return text.substring(1, text.length() - 1).strip();
    }
}
