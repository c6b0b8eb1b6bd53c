package io.mq.core.filter;

import io.mq.core.filter.Values.Text;
import java.util.Objects;

/**
 * A parsed part of a filter.
 *
 * @param place the index in the filter's text at which the term begins
 * @param isName whether the term is a single identifier
 */
record Term(Type type, int place, Expression value, boolean isName) {
    enum Type {
        CONDITION("a condition"),
        NUMBER("a number"),
        TEXT("text"),
        /** A header or the key, whose type is not known until a message is tested. */
        ANY("a name");

        final String words;

        Type(String words) {
            this.words = words;
        }
    }

    Term(Type type, int place, Expression value) {
        this(type, place, value, false);
    }

    static Term constant(Type type, int place, Object value) {
        return new Term(type, place, message -> value);
    }

    static Term header(String name, int place) {
        return name(Type.ANY, place, message -> message.header(name));
    }

    /** Resolves an identifier of the default dialect. */
    static Term named(String name, int place) {
        return switch (name) {
            case "key", "JMSXGroupID" -> name(Type.ANY, place, Candidate::key);
            case "attempt", "JMSXDeliveryCount" -> name(Type.NUMBER, place, Candidate::attempt);
            case "timestamp", "JMSTimestamp" -> name(Type.NUMBER, place, Candidate::appendTimeMillis);
            case "JMSDeliveryMode" -> name(Type.TEXT, place, message -> "PERSISTENT");
            case "JMSPriority" ->
                name(Type.ANY, place, message -> Objects.requireNonNullElse(message.header(name), "4"));
            default -> header(name, place);
        };
    }

    /** Resolves an identifier of the strict dialect. */
    static Term strictlyNamed(String name, int place) {
        return switch (name) {
            case "JMSXGroupID" -> name(Type.ANY, place, message -> Text.orNull(message.key()));
            case "JMSXDeliveryCount" -> name(Type.NUMBER, place, Candidate::attempt);
            case "JMSTimestamp" -> name(Type.NUMBER, place, JmsFields::timestamp);
            case "JMSPriority" -> name(Type.NUMBER, place, message -> JmsFields.priority(message.record()));
            case "JMSDeliveryMode" -> name(Type.TEXT, place, JmsFields::deliveryMode);
            case "JMSMessageID" -> name(Type.ANY, place, JmsFields::messageId);
            case "JMSType", JmsFields.CORRELATION_ID ->
                name(Type.ANY, place, message -> Text.orNull(message.header(name)));
            default -> name(Type.ANY, place, message -> JmsFields.property(message, name));
        };
    }

    private static Term name(Type type, int place, Expression value) {
        return new Term(type, place, value, true);
    }
}
