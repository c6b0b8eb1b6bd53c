package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.shell.ExitException;
import java.net.URLEncoder;

/** A URL-encoded path and query string, relative to {@code /api/v1}. */
public record Route(String text) {

    public static Route of(Object... segments) {
        return new Route("").below(segments);
    }

    public Route below(Object... segments) {
        StringBuilder path = new StringBuilder(text);
        for (Object segment : segments) {
            String name = segment.toString();
            if (name.isBlank()) {
                throw ExitException.usageError("a name must not be empty");
            }
            // Reject "." and "..", which only a user can have as a name.
            if (name.equals(".") || name.equals("..")) {
                throw ExitException.usageError("'%s' is not a valid name".formatted(name));
            }
            path.append('/').append(segment(name));
        }
        return new Route(path.toString());
    }

    /** Like {@link #below}, but also accepts "." and "..", which are valid user names. */
    public Route belowUser(String name) {
        return name.matches("\\.\\.?") ? new Route(text + "/" + segment(name)) : below(name);
    }

    /** Encodes twice what a server would take for path syntax even if it were encoded once. */
    private static String segment(String name) {
        return escaped(name.replace("\\", "%5C").replaceAll("(?<=^|/)\\.(?=\\.*(/|$))", "%2E"));
    }

    /** Returns this route with a query parameter added, or unchanged if the value is null. */
    public Route with(String name, Object value) {
        return value == null
                ? this
                : new Route(text + (text.contains("?") ? "&" : "?") + escaped(name) + "=" + escaped(value.toString()));
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
