package io.mq.jms.internal.message;

import jakarta.jms.MessageFormatException;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;

/** The types of properties, map entries and stream fields, with their names and text forms on the wire. */
enum ValueType {
    STRING(String.class),
    INT(Integer.class),
    LONG(Long.class),
    BOOLEAN(Boolean.class),
    DOUBLE(Double.class),
    FLOAT(Float.class),
    SHORT(Short.class),
    BYTE(Byte.class),
    CHAR(Character.class),
    BYTES(byte[].class),
    NULL(Void.class);

    private static final ValueType[] ALL = values();

    private final Class<?> javaType;
    final String label = name().toLowerCase(Locale.ROOT);

    ValueType(Class<?> javaType) {
        this.javaType = javaType;
    }

    static ValueType of(Object value) throws MessageFormatException {
        Class<?> actual = value == null ? Void.class : value.getClass();
        for (ValueType type : ALL) {
            if (type.javaType == actual) {
                return type;
            }
        }
        throw new MessageFormatException(
                "a value cannot be a " + actual.getName() + "; convert it to a String or a boxed primitive");
    }

    /** @throws IllegalArgumentException if no type has this label */
    static ValueType labelled(String label) {
        for (ValueType type : ALL) {
            if (type.label.equals(label)) {
                return type;
            }
        }
        throw new IllegalArgumentException("unknown type");
    }

    boolean isPropertyType() {
        return this != CHAR && this != BYTES;
    }

    String format(Object value) {
        return this == BYTES ? Base64.getEncoder().encodeToString((byte[]) value) : Objects.toString(value, "");
    }

    /** @throws IllegalArgumentException if the text is not a value of this type */
    Object parse(String text) {
        if ((this == CHAR && text.length() != 1)
                || (this == BOOLEAN && !text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false"))) {
            throw new IllegalArgumentException("not a " + label);
        }
        return switch (this) {
            case STRING -> text;
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case BOOLEAN -> Boolean.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case FLOAT -> Float.valueOf(text);
            case SHORT -> Short.valueOf(text);
            case BYTE -> Byte.valueOf(text);
            case CHAR -> text.charAt(0);
            case BYTES -> Base64.getDecoder().decode(text);
            case NULL -> null;
        };
    }
}
