package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.forward.ForwardedResource;
import io.mq.web.request.Field;
import io.mq.web.request.Required;
import io.mq.web.request.UndeclaredInputFilter;
import io.mq.web.request.Within;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Application;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The OpenAPI document has exactly the operations, parameters and members that the resources declare. */
class OpenApiTest {

    private static final Map<?, ?> DOCUMENT = read();

    private static Map<?, ?> read() {
        try (InputStream in = OpenApiPage.class.getResourceAsStream("/io/mq/web/openapi.yaml")) {
            return new Yaml().load(in);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Returns the value at a path below a YAML node, following references, or null if there is none. */
    private static Object at(Object node, String... keys) {
        Object found = node;
        for (String key : keys) {
            found = found == null ? null : ((Map<?, ?>) found).get(key);
            Object reference = found instanceof Map<?, ?> map ? map.get("$ref") : null;
            if (reference != null) {
                found = at(
                        DOCUMENT, reference.toString().substring("#/".length()).split("/"));
            }
        }
        return found;
    }

    private static Stream<Application> applications() {
        return Stream.of(new ApiApplication(), new MetricsApplication());
    }

    /** The methods of all resources, by verb and path. */
    private static Map<String, List<Method>> operations() {
        return applications()
                .flatMap(application -> application.getClasses().stream()
                        .filter(type -> type.isAnnotationPresent(Path.class) && type != ForwardedResource.class)
                        .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                        .filter(method -> verb(method).isPresent())
                        .map(method -> Map.entry(verb(method).get() + " " + path(application, method), method)))
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, TreeMap::new, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    private static Optional<String> verb(Method method) {
        return Arrays.stream(method.getAnnotations())
                .flatMap(annotation ->
                        Optional.ofNullable(annotation.annotationType().getAnnotation(HttpMethod.class)).stream())
                .map(HttpMethod::value)
                .findFirst();
    }

    private static String path(Application application, Method method) {
        return Stream.of(application.getClass(), method.getDeclaringClass(), method)
                .map(element -> element instanceof Class<?> type && type.isAnnotationPresent(ApplicationPath.class)
                        ? type.getAnnotation(ApplicationPath.class).value()
                        : Optional.ofNullable(element.getAnnotation(Path.class))
                                .map(Path::value)
                                .orElse(""))
                .map(part -> part.replaceAll("^/", ""))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("/", "/", ""));
    }

    private static Object documented(String operation) {
        String[] verbAndPath = operation.split(" ");
        return at(DOCUMENT, "paths", verbAndPath[1], verbAndPath[0].toLowerCase(Locale.ROOT));
    }

    @Test
    void documentsAllOperations() {
        List<String> documented = ((Map<?, ?>) at(DOCUMENT, "paths"))
                .entrySet().stream()
                        .flatMap(item -> ((Map<?, ?>) item.getValue())
                                .keySet().stream()
                                        .map(verb -> verb.toString().toUpperCase(Locale.ROOT) + " " + item.getKey()))
                        .toList();

        assertThat(documented).containsExactlyInAnyOrderElementsOf(operations().keySet());
    }

    @Test
    void documentsParametersWithDefaultsAndBounds() {
        operations().forEach((operation, methods) -> {
            List<String> declared = methods.stream()
                    .flatMap(UndeclaredInputFilter::queryParameters)
                    .map(OpenApiTest::shown)
                    .toList();
            Object parameters = at(documented(operation), "parameters");
            List<String> documented = (parameters == null ? List.of() : (List<?>) parameters)
                    .stream()
                            .map(parameter -> at(Map.of("of", parameter), "of"))
                            .filter(parameter -> "query".equals(at(parameter, "in")))
                            .map(OpenApiTest::shown)
                            .toList();

            assertThat(documented).as(operation).containsExactlyInAnyOrderElementsOf(declared);
        });
    }

    private static String shown(AnnotatedElement parameter) {
        Within within = parameter instanceof Parameter own && own.getType() == java.time.Duration.class
                ? null
                : parameter.getAnnotation(Within.class);
        DefaultValue defaultValue = parameter.getAnnotation(DefaultValue.class);
        return shown(
                parameter.getAnnotation(QueryParam.class).value(),
                parameter.isAnnotationPresent(Required.class),
                defaultValue == null || defaultValue.value().isEmpty() ? null : defaultValue.value(),
                within == null ? null : within.min(),
                within == null || within.max() == Long.MAX_VALUE ? null : within.max());
    }

    private static String shown(Object parameter) {
        return shown(
                at(parameter, "name"),
                Boolean.TRUE.equals(at(parameter, "required")),
                at(parameter, "schema", "default"),
                at(parameter, "schema", "minimum"),
                at(parameter, "schema", "maximum"));
    }

    private static String shown(Object name, boolean isRequired, Object defaultValue, Object min, Object max) {
        return "%s required %s, default %s, %s to %s".formatted(name, isRequired, defaultValue, min, max);
    }

    @Test
    void documentsAllRequestBodyFields() {
        operations()
                .forEach((operation, methods) -> methods.stream()
                        .flatMap(method -> Arrays.stream(method.getParameterTypes()))
                        .filter(Class::isRecord)
                        .forEach(body -> assertMembers(
                                operation,
                                body,
                                at(documented(operation), "requestBody", "content", "application/json", "schema"))));
    }

    @Test
    void documentsAllResponseFields() {
        operations()
                .forEach((operation, methods) -> methods.forEach(method -> {
                    Type answer = method.getGenericReturnType() instanceof ParameterizedType later
                            ? later.getActualTypeArguments()[0]
                            : method.getGenericReturnType();
                    assertResponseSchema(
                            operation,
                            answer,
                            at(documented(operation), "responses", "200", "content", "application/json", "schema"));
                }));
    }

    private static void assertResponseSchema(String where, Type answer, Object schema) {
        if (answer instanceof ParameterizedType list && list.getRawType() == List.class) {
            assertResponseSchema(where, list.getActualTypeArguments()[0], at(schema, "items"));
        }
        if (answer instanceof Class<?> type && type.isRecord()) {
            assertThat(((Map<?, ?>) at(schema, "properties")).keySet())
                    .as(where)
                    .isEqualTo(Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getName)
                            .collect(Collectors.toSet()));
            for (RecordComponent component : type.getRecordComponents()) {
                assertResponseSchema(
                        where + " " + component.getName(),
                        component.getGenericType(),
                        at(schema, "properties", component.getName()));
            }
        }
    }

    private static void assertMembers(String where, Class<?> body, Object schema) {
        Map<String, RecordComponent> components =
                Arrays.stream(body.getRecordComponents()).collect(Collectors.toMap(Field::nameOf, Function.identity()));
        Object required = at(schema, "required");

        assertThat(((Map<?, ?>) at(schema, "properties")).keySet()).as(where).isEqualTo(components.keySet());
        assertThat(at(schema, "additionalProperties")).as(where).isEqualTo(false);
        assertThat(required == null ? List.of() : (List<?>) required)
                .as(where)
                .isEqualTo(Arrays.stream(body.getRecordComponents())
                        .filter(component -> component.isAnnotationPresent(Required.class))
                        .map(RecordComponent::getName)
                        .toList());
        components.forEach((name, component) -> {
            Within within = component.getAnnotation(Within.class);
            Object min = at(schema, "properties", name, "minimum");
            assertThat(min == null ? null : min.toString())
                    .as(where + " " + name)
                    .isEqualTo(within == null ? null : Long.toString(within.min()));
            Object max = at(schema, "properties", name, "maximum");
            assertThat(max == null ? Long.MAX_VALUE : ((Number) max).longValue())
                    .as(where + " " + name)
                    .isEqualTo(within == null ? Long.MAX_VALUE : within.max());
            if (component.getGenericType() instanceof ParameterizedType list
                    && list.getActualTypeArguments()[0] instanceof Class<?> element
                    && element.isRecord()
                    && at(schema, "properties", name, "readOnly") == null) {
                assertMembers(where + " " + name, element, at(schema, "properties", name, "items"));
            }
            if (component.getType().isRecord()) {
                assertMembers(where + " " + name, component.getType(), at(schema, "properties", name));
            }
        });
    }
}
