package io.mq.core.filter;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Warns of an unquoted name such as {@code retry-count}, which a filter reads as a subtraction. The parser cannot
 * refuse it, because {@code price-discount} is valid selector syntax.
 */
public final class HyphenatedNames {

    private static final String PART = "\\p{javaJavaIdentifierPart}";

    /** Also matches quoted text, numbers and {@code AND-1}, so that their hyphens are skipped. */
    private static final Pattern WORD =
            Pattern.compile("'[^']*+'|\"[^\"]*+\"|\\d[.\\w]*+|(?i:between|and|or|not)-(?=\\d)" + "|(" + PART
                    + "(?:[-.]?" + PART + "|\\[[\\d*]++])*+)");

    /** Keeps a warning small enough for gRPC metadata. */
    private static final int SHOWN_CHARS_MAX = 100;

    private HyphenatedNames() {}

    /** Returns a warning about the first such name in a group's filter or a consumer's selector. */
    public static Optional<String> warning(String filter) {
        return find(filter).map(name -> warning(filter, name, forHeader(name)));
    }

    private static String warning(String filter, String name, String quoting) {
        return "the filter reads %s as a subtraction; %s. To subtract, put spaces around the minus sign"
                .formatted(name, filter.startsWith("jms:") ? "Jakarta Messaging allows no hyphen in a name" : quoting);
    }

    /** Like {@link #warning(String)}, for a filter whose names can also be JSON fields. */
    public static Optional<String> warningForSearch(String filter) {
        return find(filter).map(name -> {
            String path = name.replaceAll("[^.\\[]*-[^.\\[]*", "\"$0\"");
            return warning(
                    filter,
                    name,
                    path.startsWith("\"")
                            ? forHeader(name) + ", or $." + path + " for a JSON field"
                            : "write " + path + " for a JSON field");
        });
    }

    private static String forHeader(String name) {
        return "write \"" + name + "\" in double quotes for a header";
    }

    private static Optional<String> find(String filter) {
        if (filter.indexOf('-') < 0) {
            return Optional.empty();
        }
        return WORD.matcher(filter)
                .results()
                .filter(word -> word.group(1) != null)
                .map(MatchResult::group)
                .filter(name -> name.contains("-"))
                .findFirst()
                .map(name -> name.length() > SHOWN_CHARS_MAX ? name.substring(0, SHOWN_CHARS_MAX) + "..." : name);
    }
}
