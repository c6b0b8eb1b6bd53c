package io.mq.core.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A set of DNS names.
 *
 * @param patterns names in lower case; {@code *.example.com} stands for all names in that domain, and {@code *} for all
 */
public record HostNames(List<String> patterns) {

    private static final Pattern PATTERN = Pattern.compile("\\*|(\\*\\.)?[\\w-][\\w.-]{0,252}");

    /** @param text patterns, separated by commas */
    static HostNames parse(String text) {
        List<String> patterns = Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
        for (String pattern : patterns) {
            Parsers.require(
                    PATTERN.matcher(pattern).matches(),
                    "contains '%s', which is not a name such as mq.example.com or *.example.com; leave out the scheme and the port"
                            .formatted(pattern));
        }
        return new HostNames(patterns);
    }

    public HostNames {
        patterns = patterns.stream().map(HostNames::normalized).toList();
    }

    public boolean contains(String name) {
        String wanted = normalized(name);
        for (String pattern : patterns) {
            if (pattern.startsWith("*") ? wanted.endsWith(pattern.substring(1)) : wanted.equals(pattern)) {
                return true;
            }
        }
        return false;
    }

    private static String normalized(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
