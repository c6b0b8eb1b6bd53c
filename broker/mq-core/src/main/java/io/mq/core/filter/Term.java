package io.mq.core.filter;

import io.mq.batch.Priority;
import io.mq.core.filter.Values.Text;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * A parsed part of a filter.
 *
 * @param place the index in the filter's text at which the term begins
 * @param name the identifier as written, or empty unless the term is a single identifier
 */
record Term(ValueType type, int place, Expression value, String name) {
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

    record Constant(Object value) implements Expression {
        @Override
        public Object of(Candidate message) {
            return value;
        }
    }

    Term(ValueType type, int place, Expression value) {
        this(type, place, value, "");
    }

    boolean isName() {
        return !name.isEmpty();
    }

    Term withName(String identifier) {
        return new Term(type, place, value, identifier);
    }

    static Term constant(ValueType type, int place, Object value) {
        return new Term(type, place, new Constant(value));
    }

    static Term header(String name, int place) {
        return new Term(ValueType.ANY, place, message -> message.header(name));
    }

    /** Resolves an identifier of the default dialect. {@code unreserved} resolves those without a fixed meaning. */
    static Term named(String name, int place, BiFunction<String, Integer, Term> unreserved) {
        return switch (name) {
            case "key", "JMSXGroupID" -> new Term(ValueType.ANY, place, Candidate::key);
            case "attempt", "JMSXDeliveryCount" -> new Term(ValueType.NUMBER, place, Candidate::attempt);
            case "timestamp", "JMSTimestamp" -> new Term(ValueType.NUMBER, place, Candidate::appendTimeMillis);
            case "JMSDeliveryMode" -> new Term(ValueType.TEXT, place, message -> "PERSISTENT");
            case "JMSPriority" ->
                new Term(ValueType.ANY, place, message -> Objects.requireNonNullElse(message.header(name), "4"));
            default -> unreserved.apply(name, place);
        };
    }

    /** Resolves an identifier of the strict dialect. */
    static Term strictlyNamed(String name, int place) {
        return switch (name) {
            case "JMSXGroupID" -> new Term(ValueType.ANY, place, message -> Text.orNull(message.key()));
            case "JMSXDeliveryCount" -> new Term(ValueType.NUMBER, place, Candidate::attempt);
            case "JMSTimestamp" -> new Term(ValueType.NUMBER, place, JmsFields::timestamp);
            case "JMSPriority" -> new Term(ValueType.NUMBER, place, message -> Priority.of(message.record()));
            case "JMSDeliveryMode" -> new Term(ValueType.TEXT, place, JmsFields::deliveryMode);
            case "JMSMessageID" -> new Term(ValueType.ANY, place, JmsFields::messageId);
            case "JMSType", JmsFields.CORRELATION_ID ->
                new Term(ValueType.ANY, place, message -> Text.orNull(message.header(name)));
            default -> new Term(ValueType.ANY, place, message -> JmsFields.property(message, name));
        };
    }
}
