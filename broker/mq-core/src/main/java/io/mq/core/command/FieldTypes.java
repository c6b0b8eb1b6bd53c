package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.TaggedSetting;
import io.mq.core.message.TaggedSetting.Encoding;
import io.mq.core.message.Unpacker;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Derives the encoding of a {@link Tagged} field from its Java type. */
final class FieldTypes {

    private static final Map<Type, Encoding<?>> SCALARS = Map.of(
            int.class, TaggedSetting.INT,
            Integer.class, TaggedSetting.INT,
            long.class, TaggedSetting.LONG,
            Long.class, TaggedSetting.LONG,
            boolean.class, TaggedSetting.FLAG,
            Boolean.class, TaggedSetting.FLAG,
            String.class, TaggedSetting.TEXT,
            Duration.class, TaggedSetting.DURATION);

    private FieldTypes() {}

    @SuppressWarnings("unchecked") // The values come from a record component of this type.
    static Encoding<Object> encodingOf(Type type) {
        if (SCALARS.containsKey(type)) {
            return (Encoding<Object>) SCALARS.get(type);
        } else if (type instanceof Class<?> plain && plain.isEnum()) {
            return encoding((out, value) -> out.add((Enum<?>) value), in -> plain.getEnumConstants()[in.nextInt()]);
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            return ofRecord(plain);
        } else if (type instanceof ParameterizedType generic
                && generic.getRawType().equals(Optional.class)) {
            Encoding<Object> element = encodingOf(generic.getActualTypeArguments()[0]);
            return encoding(
                    (out, value) -> out.addOptional(
                            (Optional<?>) value, each -> element.writer().accept(out, each)),
                    in -> in.nextOptional(() -> element.reader().apply(in)));
        } else if (type instanceof ParameterizedType generic
                && generic.getRawType().equals(List.class)) {
            Encoding<Object> element = encodingOf(generic.getActualTypeArguments()[0]);
            return encoding(
                    (out, value) ->
                            out.addAll((List<?>) value, each -> element.writer().accept(out, each)),
                    in -> in.nextList(() -> element.reader().apply(in)));
        }
        throw new IllegalArgumentException("a tagged field cannot have the type " + type.getTypeName());
    }

    /** Every type but a record is encoded as one zero byte when it is unset. */
    static Object unsetValueOf(Type type) {
        if (type instanceof Class<?> plain && plain.isRecord()) {
            throw new IllegalArgumentException("a tagged " + plain.getSimpleName() + " must be in an Optional");
        }
        return encodingOf(type).reader().apply(new Unpacker(ByteBuffer.allocate(1)));
    }

    private static Encoding<Object> ofRecord(Class<?> type) {
        Map<String, Encoding<Object>> byName = new LinkedHashMap<>();
        List<RecordComponent> components = List.of(type.getRecordComponents());
        components.forEach(each -> byName.put(each.getName(), encodingOf(each.getGenericType())));
        return encoding(
                (out, value) -> components.forEach(
                        each -> byName.get(each.getName()).writer().accept(out, get(each, value))),
                in -> create(type, each -> byName.get(each.getName()).reader().apply(in)));
    }

    private static Encoding<Object> encoding(BiConsumer<Packer, Object> writer, Function<Unpacker, Object> reader) {
        return new Encoding<>(Object.class, writer, reader);
    }

    static Object get(RecordComponent component, Object record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }

    /** Calls a record's canonical constructor. Asks for the arguments in their order. */
    static <T> T create(Class<T> record, Function<RecordComponent, Object> arguments) {
        RecordComponent[] components = record.getRecordComponents();
        try {
            return record.getConstructor(
                            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(Stream.of(components).map(arguments).toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a " + record.getSimpleName(), e);
        }
    }
}
