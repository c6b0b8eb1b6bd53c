package io.mq.web.request;

import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Rejects query parameters and bodies that the resource method does not declare. */
@Provider
public class UndeclaredInputFilter implements ContainerRequestFilter {

    /** Bodies that count as empty. Some clients send one of these even when the operation takes no body. */
    private static final Set<String> EMPTY_BODIES = Set.of("", "{}", "null");

    private static final int EMPTY_BODY_BYTES_MAX = 100;

    private record Inputs(List<String> parameters, Optional<String> extraPrefix, boolean takesBody) {}

    /** A cache, because the JDK parses a method's parameter annotations on every call. */
    private final Map<Method, Inputs> inputs = new ConcurrentHashMap<>();

    @Context
    private ResourceInfo resource;

    @Override
    public void filter(ContainerRequestContext request) throws IOException {
        Inputs declared = inputs.computeIfAbsent(resource.getResourceMethod(), this::inputsOf);
        if (declared.extraPrefix().filter(String::isEmpty).isPresent()) {
            return;
        }
        Collection<?> names = (Collection<?>) request.getProperty(RequestHead.NAMES);
        if (declared.parameters().isEmpty() && !names.isEmpty()) {
            throw Names.unexpected(
                    names.iterator().next().toString(),
                    declared.takesBody() ? "put it in the body" : "this request has no parameters");
        }
        requireDeclared(names, declared.parameters(), declared.extraPrefix());
        if (!declared.takesBody() && request.hasEntity()) {
            requireEmptyBody(request.getEntityStream());
        }
    }

    private Inputs inputsOf(Method method) {
        return new Inputs(
                parameters(method),
                extraPrefix(method).or(() -> extraPrefix(resource.getResourceClass())),
                Stream.of(method.getParameterAnnotations()).anyMatch(annotations -> annotations.length == 0));
    }

    private static Optional<String> extraPrefix(AnnotatedElement declared) {
        return Optional.ofNullable(declared.getAnnotation(ExtraParameters.class))
                .map(ExtraParameters::value);
    }

    private static List<String> parameters(Method method) {
        return queryParameters(method)
                .map(declared -> declared.getAnnotation(QueryParam.class).value())
                .toList();
    }

    /** Returns the method's query parameters, including the fields of each {@link BeanParam}. */
    public static Stream<AnnotatedElement> queryParameters(Method method) {
        return Stream.of(method.getParameters())
                .<AnnotatedElement>flatMap(parameter -> parameter.isAnnotationPresent(BeanParam.class)
                        ? fields(parameter.getType())
                        : Stream.of(parameter))
                .filter(declared -> declared.isAnnotationPresent(QueryParam.class));
    }

    private static Stream<AnnotatedElement> fields(Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(fields(type.getSuperclass()), Stream.of(type.getDeclaredFields()));
    }

    private static void requireDeclared(Collection<?> names, List<String> known, Optional<String> extraPrefix) {
        Set<String> given = new HashSet<>();
        for (Object written : names) {
            String name = Names.declared(written.toString());
            if (!known.contains(name) && extraPrefix.filter(name::startsWith).isEmpty()) {
                throw Names.unknown("", written.toString(), known, known);
            }
            if (!given.add(name)) {
                throw Field.invalid(written.toString(), "is specified more than once");
            }
        }
    }

    private static void requireEmptyBody(InputStream body) throws IOException {
        String text = new String(body.readNBytes(EMPTY_BODY_BYTES_MAX), StandardCharsets.ISO_8859_1);
        if (!EMPTY_BODIES.contains(text.strip())) {
            throw Field.invalid("body", "is not allowed in this request");
        }
    }
}
