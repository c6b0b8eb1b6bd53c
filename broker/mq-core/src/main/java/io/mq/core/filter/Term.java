package io.mq.core.filter;

import io.mq.core.filter.Values.Text;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * A parsed part of a filter.
 *
 * @param place the index in the filter's text at which the term begins
 * @param isName whether the term is a single identifier
 */
record Term(ValueType type, int place, Expression value, boolean isName) {
    enum ValueType {
        CONDITION("a condition"),
        NUMBER("a number"),
        TEXT("text"),
        /** A header or the key, whose type is not known until a message is tested. */
        ANY("a name");

        final String words;

        ValueType(String words) {
            this.words = words;
        }
    }

    Term(ValueType type, int place, Expression value) {
        this(type, place, value, false);
    }

    static Term constant(ValueType type, int place, Object value) {
        return new Term(type, place, message -> value);
    }

    static Term header(String name, int place) {
        return name(ValueType.ANY, place, message -> message.header(name));
    }

    /** Resolves an identifier of the default dialect. {@code unreserved} resolves those without a fixed meaning. */
    static Term named(String name, int place, BiFunction<String, Integer, Term> unreserved) {
        return switch (name) {
            case "key", "JMSXGroupID" -> name(ValueType.ANY, place, Candidate::key);
            case "attempt", "JMSXDeliveryCount" -> name(ValueType.NUMBER, place, Candidate::attempt);
            case "timestamp", "JMSTimestamp" -> name(ValueType.NUMBER, place, Candidate::appendTimeMillis);
            case "JMSDeliveryMode" -> name(ValueType.TEXT, place, message -> "PERSISTENT");
            case "JMSPriority" ->
                name(ValueType.ANY, place, message -> Objects.requireNonNullElse(message.header(name), "4"));
            default -> unreserved.apply(name, place);
        };
    }

    /** Resolves an identifier of the strict dialect. */
    static Term strictlyNamed(String name, int place) {
        return switch (name) {
            case "JMSXGroupID" -> name(ValueType.ANY, place, message -> Text.orNull(message.key()));
            case "JMSXDeliveryCount" -> name(ValueType.NUMBER, place, Candidate::attempt);
            case "JMSTimestamp" -> name(ValueType.NUMBER, place, JmsFields::timestamp);
            case "JMSPriority" -> name(ValueType.NUMBER, place, message -> JmsFields.priority(message.record()));
            case "JMSDeliveryMode" -> name(ValueType.TEXT, place, JmsFields::deliveryMode);
            case "JMSMessageID" -> name(ValueType.ANY, place, JmsFields::messageId);
            case "JMSType", JmsFields.CORRELATION_ID ->
                name(ValueType.ANY, place, message -> Text.orNull(message.header(name)));
            default -> name(ValueType.ANY, place, message -> JmsFields.property(message, name));
        };
    }

    private static Term name(ValueType type, int place, Expression value) {
        return new Term(type, place, value, true);
    }
}
