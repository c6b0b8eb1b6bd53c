package io.mq.web.request;

import io.mq.core.error.BrokerException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** What a JSON object may have: the components of a record. */
final class Members<T extends Record> {

    private static final ClassValue<Members<?>> ALL = new ClassValue<>() {
        @Override
        protected Members<?> computeValue(Class<?> type) {
            return new Members<>(type.asSubclass(Record.class));
        }
    };

    private final List<Field> fields;
    private final List<String> names;

    /** With those of the objects in it: people look for settings in the wrong one. */
    private final List<String> allNames;

    private final Constructor<T> constructor;

    private Members(Class<T> type) {
        RecordComponent[] components = type.getRecordComponents();
        fields = Arrays.stream(components)
                .map(component ->
                        Field.declared(Field.nameOf(component), component.getType(), component.getAnnotations()))
                .toList();
        names = fields.stream().map(Field::name).toList();
        allNames = fields.stream().flatMap(Members::allNames).toList();
        try {
            constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked") // Made from this very class.
    static <T extends Record> Members<T> of(Class<T> type) {
        return (Members<T>) ALL.get(type);
    }

    private static Stream<String> allNames(Field field) {
        return field.type().isRecord()
                ? Stream.concat(
                        Stream.of(field.name()),
                        of(field.type().asSubclass(Record.class)).allNames.stream()
                                .map(name -> field.name() + "." + name))
                : Stream.of(field.name());
    }

    /** What a member that is a list has in it. */
    Class<?> elementType(int member) {
        ParameterizedType list = (ParameterizedType)
                constructor.getDeclaringClass().getRecordComponents()[member].getGenericType();
        return (Class<?>) list.getActualTypeArguments()[0];
    }

    int count() {
        return fields.size();
    }

    /** @throws BrokerException for a name that is not known */
    int find(String path, String name) {
        int member = names.indexOf(Names.declared(name));
        if (member < 0) {
            throw Names.unknown(path, name, names, allNames);
        }
        return member;
    }

    Field field(int member, String path) {
        Field field = fields.get(member);
        return path.isEmpty()
                ? field
                : new Field(path + field.name(), field.type(), field.isRequired(), field.bounds());
    }

    T create(Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof BrokerException refusal) {
                throw refusal;
            }
            throw new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
