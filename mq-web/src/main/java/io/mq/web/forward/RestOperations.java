package io.mq.web.forward;

import io.mq.core.cluster.Operation;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * Maps request paths to the operations that the router uses to choose a node. This class matches the paths itself,
 * because routing happens before JAX-RS has selected a resource method.
 */
final class RestOperations {

    /** Each path template also matches its sub-paths, and the first match wins. */
    private static final List<Route> ROUTES = List.of(
            route("topics/{topic}/messages", Operation.MESSAGES),
            route("topics/{topic}/partitions", Operation.MESSAGES),
            route("topics/{topic}/tail", Operation.MESSAGES),
            route("topics/{topic}/scheduled", Operation.MESSAGES),
            // Route explain requests to the group coordinator, because only it knows the group's members.
            groupRoute("topics/{topic}/groups/{group}/explain"),
            route("topics/{topic}/groups", Operation.MESSAGES),
            groupRoute("groups/{group}"),
            route("transactions", Operation.MESSAGES),
            route("node", Operation.LOCAL),
            route("health", Operation.LOCAL),
            route("endpoints", Operation.LOCAL),
            route("overview", Operation.LOCAL),
            route("history", Operation.LOCAL),
            route("events", Operation.LOCAL),
            route("cluster", Operation.LOCAL),
            route("client-connections", Operation.LOCAL),
            route("access", Operation.LOCAL));

    private record Route(List<String> template, Function<List<String>, Operation> operation) {

        boolean matches(List<String> path) {
            if (path.size() < template.size()) {
                return false;
            }
            for (int i = 0; i < template.size(); i++) {
                if (!template.get(i).startsWith("{") && !template.get(i).equals(decode(path.get(i)))) {
                    return false;
                }
            }
            return true;
        }
    }

    private RestOperations() {}

    /**
     * Returns the operation of a path, which is {@link Operation#CATALOG} if no template matches.
     *
     * @param rawPath percent-encoded, and relative to the API's base path
     */
    static Operation of(String rawPath) {
        List<String> path = segments(rawPath);
        for (Route route : ROUTES) {
            if (route.matches(path)) {
                return route.operation().apply(path);
            }
        }
        return Operation.CATALOG;
    }

    private static Route route(String template, Operation operation) {
        return new Route(segments(template), path -> operation);
    }

    private static Route groupRoute(String template) {
        int group = segments(template).indexOf("{group}");
        return new Route(segments(template), path -> new Operation.Group(decode(path.get(group))));
    }

    private static List<String> segments(String path) {
        return List.of((path.startsWith("/") ? path.substring(1) : path).split("/", -1));
    }

    private static String decode(String segment) {
        if (segment.indexOf('%') < 0) {
            return segment;
        }
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // Leave a malformed segment undecoded. It cannot be a valid name, so the request will be rejected later.
            return segment;
        }
    }
}
