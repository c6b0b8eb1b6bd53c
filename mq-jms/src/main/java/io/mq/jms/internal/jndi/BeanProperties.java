package io.mq.jms.internal.jndi;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import javax.naming.ConfigurationException;
import javax.naming.NamingException;

/** Reads and writes JavaBean properties as text. Avoids {@code java.beans}, which needs the desktop module. */
public final class BeanProperties {

    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            String.class, text -> text,
            int.class, Integer::valueOf,
            long.class, Long::valueOf,
            boolean.class, BeanProperties::parseBoolean);

    private BeanProperties() {}

    /** Sets a property, ignoring the case of its name. */
    public static void set(Object bean, String name, String value) throws NamingException {
        Map<String, Method> setters = setters(bean);
        Method setter = setters.get(name);
        if (setter == null) {
            throw new ConfigurationException("%s has no option '%s'; remove it or use one of: %s"
                    .formatted(bean.getClass().getSimpleName(), name, String.join(", ", setters.keySet())));
        }
        Class<?> type = setter.getParameterTypes()[0];
        try {
            setter.invoke(bean, PARSERS.get(type).apply(value));
        } catch (IllegalArgumentException e) {
            throw failure("the option '%s' is '%s', expected a value of type %s".formatted(name, value, type), e);
        } catch (ReflectiveOperationException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw failure("cannot set the option '" + name + "': " + cause.getMessage(), cause);
        }
    }

    /** Returns the properties that can be both read and written, and are not null. */
    public static Map<String, String> read(Object bean) throws NamingException {
        Map<String, Method> setters = setters(bean);
        Map<String, String> values = new TreeMap<>();
        for (Method getter : bean.getClass().getMethods()) {
            String name = propertyName(getter);
            if (getter.getParameterCount() == 0 && setters.containsKey(name)) {
                try {
                    Optional.ofNullable(getter.invoke(bean)).ifPresent(value -> values.put(name, value.toString()));
                } catch (ReflectiveOperationException e) {
                    throw failure("cannot read the option '" + name + "'", e);
                }
            }
        }
        return values;
    }

    private static Map<String, Method> setters(Object bean) {
        Map<String, Method> setters = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Method method : bean.getClass().getMethods()) {
            if (method.getName().startsWith("set")
                    && method.getParameterCount() == 1
                    && PARSERS.containsKey(method.getParameterTypes()[0])) {
                setters.put(propertyName(method), method);
            }
        }
        return setters;
    }

    private static String propertyName(Method accessor) {
        String name = accessor.getName().replaceFirst("^(get|set|is)(?=.)", "");
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    private static boolean parseBoolean(String text) {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("neither true nor false");
        }
        return Boolean.parseBoolean(text);
    }

    static NamingException failure(String message, Throwable cause) {
        NamingException failure = new ConfigurationException(message);
        failure.setRootCause(cause);
        return failure;
    }
}
