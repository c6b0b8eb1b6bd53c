package io.mq.web.forward;

import io.mq.core.cluster.Operation;
import io.mq.core.session.ApiOperation;
import io.mq.core.session.ApiOperation.Route;
import io.mq.web.request.Target;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.lang.reflect.Method;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the route of a request path among the {@link ApiOperation}s. This class matches the paths itself, because
 * routing happens before JAX-RS has selected a resource method.
 */
public final class RestOperations {

    /** Shortest first, so that a path prefers its own template to those of its sub-paths. */
    private static final List<Template> TEMPLATES = Stream.of(ApiOperation.values())
            .flatMap(operation -> operation.findRest().stream())
            .flatMap(rest -> rest.requests().stream()
                    .map(request -> new Template(request, segments(request.split(" ")[1]), rest.route())))
            .sorted(Comparator.comparingInt(template -> template.parts().size()))
            .toList();

    private static final Map<String, List<Template>> BY_FIRST_SEGMENT = TEMPLATES.stream()
            .collect(Collectors.groupingBy(template -> template.parts().get(0)));

    private record Template(String request, List<String> parts, Route route) {

        /** Counts the leading segments that match. A route by group matches only as a whole. */
        int matchLength(List<String> path) {
            int length = 0;
            while (length < Math.min(parts.size(), path.size())
                    && (parts.get(length).startsWith("{") || parts.get(length).equals(path.get(length)))) {
                length++;
            }
            return (route == Route.GROUP || route == Route.RECEIVER) && length < parts.size() ? 0 : length;
        }

        Operation operation(List<String> path) {
            return switch (route) {
                case LOCAL -> Operation.LOCAL;
                case CATALOG -> Operation.CATALOG;
                case MESSAGES -> Operation.MESSAGES;
                case GROUP -> new Operation.Group(groupIn(path));
                case RECEIVER -> new Operation.Receive(groupIn(path));
                case SUBSCRIBER, CONSUMER, MEMBER, TRANSACTION ->
                    throw new IllegalStateException(request + " has the route " + route + ", which is only for gRPC");
            };
        }

        private String groupIn(List<String> path) {
            return Target.nameIn(path.get(parts.indexOf("{group}")));
        }
    }

    private RestOperations() {}

    /**
     * Returns the operation of a path. An unknown path gets its 404 from the node that serves the most similar path, or
     * from the catalog's leader if no path is similar.
     *
     * @param rawPath percent-encoded, and relative to the API's base path
     */
    static Operation of(String rawPath) {
        List<String> path = segments(rawPath);
        Template best = null;
        int bestLength = 0;
        for (Template template : BY_FIRST_SEGMENT.getOrDefault(path.get(0), List.of())) {
            int length = template.matchLength(path);
            if (length > bestLength) {
                best = template;
                bestLength = length;
            }
        }
        return best == null ? Operation.CATALOG : best.operation(path);
    }

    /** @throws IllegalStateException if a resource method of these classes has no operation, or an ambiguous route */
    public static void requireAll(Collection<Class<?>> classes) {
        for (String request : requestsOf(classes)) {
            Template template = TEMPLATES.stream()
                    .filter(each -> each.request().equals(request))
                    .findFirst()
                    .orElseThrow(() -> ApiOperation.undeclared(request));
            if (!of(String.join("/", template.parts())).equals(template.operation(template.parts()))) {
                throw new IllegalStateException(request + " needs the same route as the other operations on its path");
            }
        }
    }

    /** Lists the resource methods of these classes in the form {@code GET topics/{topic}}. */
    static List<String> requestsOf(Collection<Class<?>> classes) {
        return classes.stream()
                .filter(type -> type.isAnnotationPresent(Path.class) && type != ForwardedResource.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .flatMap(method -> Stream.of(method.getAnnotations())
                        .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
                        .filter(Objects::nonNull)
                        .map(verb -> verb.value() + " " + pathOf(method)))
                .toList();
    }

    private static String pathOf(Method method) {
        return Stream.of(method.getDeclaringClass().getAnnotation(Path.class), method.getAnnotation(Path.class))
                .filter(path -> path != null && !path.value().equals("/"))
                .map(Path::value)
                .collect(Collectors.joining("/"));
    }

    private static List<String> segments(String path) {
        List<String> segments = Arrays.asList((path.startsWith("/") ? path.substring(1) : path).split("/", -1));
        segments.replaceAll(RestOperations::decode);
        return segments;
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
