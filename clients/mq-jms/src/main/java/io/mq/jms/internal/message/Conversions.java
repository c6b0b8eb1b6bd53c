package io.mq.jms.internal.message;

import jakarta.jms.MessageFormatException;
import java.util.Arrays;
import java.util.Objects;

/**
 * The specification's conversions for properties, map entries and stream fields. Numbers widen, and strings are parsed.
 * Null is parsed like a string, so it gives false or the parser's unchecked exception.
 */
final class Conversions {

    private Conversions() {}

    static boolean asBoolean(Object value) throws MessageFormatException {
        return value instanceof Boolean flag ? flag : Boolean.parseBoolean(text(value, "boolean"));
    }

    static byte asByte(Object value) throws MessageFormatException {
        return value instanceof Byte number ? number : Byte.parseByte(text(value, "byte"));
    }

    static short asShort(Object value) throws MessageFormatException {
        return value instanceof Short || value instanceof Byte
                ? ((Number) value).shortValue()
                : Short.parseShort(text(value, "short"));
    }

    static int asInt(Object value) throws MessageFormatException {
        return value instanceof Integer || value instanceof Short || value instanceof Byte
                ? ((Number) value).intValue()
                : Integer.parseInt(text(value, "int"));
    }

    static long asLong(Object value) throws MessageFormatException {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte
                ? ((Number) value).longValue()
                : Long.parseLong(text(value, "long"));
    }

    static float asFloat(Object value) throws MessageFormatException {
        return value instanceof Float number ? number : Float.parseFloat(text(value, "float"));
    }

    static double asDouble(Object value) throws MessageFormatException {
        return value instanceof Double || value instanceof Float
                ? ((Number) value).doubleValue()
                : Double.parseDouble(text(value, "double"));
    }

    static char asChar(Object value) throws MessageFormatException {
        if (Objects.requireNonNull(value, "null cannot be read as char") instanceof Character character) {
            return character;
        }
        throw mismatch(value, "char");
    }

    static String asString(Object value) throws MessageFormatException {
        if (value instanceof byte[]) {
            throw mismatch(value, "String");
        }
        return Objects.toString(value, null);
    }

    /** Returns the array itself, not a copy. */
    static byte[] asBytes(Object value) throws MessageFormatException {
        if (value == null || value instanceof byte[]) {
            return (byte[]) value;
        }
        throw mismatch(value, "byte[]");
    }

    /** Copies a byte array. Values of the other types are immutable. */
    static Object copyOf(Object value) {
        return value instanceof byte[] bytes ? bytes.clone() : value;
    }

    /** Like {@link #copyOf}, but refuses a type that a message cannot hold. */
    static Object checkedCopyOf(Object value) throws MessageFormatException {
        return ValueType.of(value) == ValueType.BYTES ? copyOf(value) : value;
    }

    static byte[] slice(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }

    static MessageFormatException formatError(String message, Throwable cause) {
        MessageFormatException error = new MessageFormatException(message);
        error.initCause(cause);
        if (cause instanceof Exception linked) {
            error.setLinkedException(linked);
        }
        return error;
    }

    private static String text(Object value, String wanted) throws MessageFormatException {
        if (value == null || value instanceof String) {
            return (String) value;
        }
        throw mismatch(value, wanted);
    }

    private static MessageFormatException mismatch(Object value, String wanted) {
        return new MessageFormatException(
                "a value of type %s cannot be read as %s; read it as its own type or as an object"
                        .formatted(value.getClass().getSimpleName(), wanted));
    }
}
