package io.mq.core.filter;

import io.mq.core.filter.Values.Text;

/** Reads the header fields and typed properties of Jakarta Messaging from a message's text headers. */
public final class JmsFields {
    public static final String CORRELATION_ID = "JMSCorrelationID";

    /** Lists the headers that are not strings, as in {@code count=int,urgent=boolean}. */
    private static final String TYPES = "mq.types";

    private JmsFields() {}

    static Text messageId(Candidate message) {
        String id = message.header("JMSMessageID");
        return new Text(id != null ? id : "ID:" + message.id().get());
    }

    static long timestamp(Candidate message) {
        return Values.number(message.header("JMSTimestamp")) instanceof Long sent ? sent : message.appendTimeMillis();
    }

    static Text deliveryMode(Candidate message) {
        return new Text("NON_PERSISTENT".equals(message.header("JMSDeliveryMode")) ? "NON_PERSISTENT" : "PERSISTENT");
    }

    /** Returns a property with its declared type. A message that declares no types yields a convertible string. */
    static Object property(Candidate message, String name) {
        String value = message.header(name);
        String types = value == null ? null : message.header(TYPES);
        if (types == null) {
            return value;
        }
        try {
            return switch (typeOf(name, types)) {
                case "boolean" -> Boolean.valueOf(value);
                case "byte", "short", "int" -> Integer.valueOf(value);
                case "long" -> Long.valueOf(value);
                case "float" -> Float.valueOf(value);
                case "double" -> Double.valueOf(value);
                case "null" -> null;
                default -> new Text(value);
            };
        } catch (NumberFormatException notOfItsType) {
            return new Text(value);
        }
    }

    private static String typeOf(String name, String types) {
        for (int start = 0; start < types.length(); ) {
            int comma = types.indexOf(',', start);
            int end = comma < 0 ? types.length() : comma;
            int nameEnd = start + name.length();
            if (nameEnd < end && types.charAt(nameEnd) == '=' && types.startsWith(name, start)) {
                return types.substring(nameEnd + 1, end);
            }
            start = end + 1;
        }
        return "";
    }
}
