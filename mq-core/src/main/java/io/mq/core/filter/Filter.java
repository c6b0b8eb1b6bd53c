package io.mq.core.filter;

import io.mq.batch.Record;

/**
 * A message selector (Jakarta Messaging 3.1, section 3.8.1) over a message's headers, key, timestamp and delivery
 * attempt. Immutable.
 */
public final class Filter {

    public static final Filter ALL = new Filter("", message -> true);

    /**
     * The maximum filter length. It allows a list of a hundred UUIDs, and also bounds the evaluation cost per message.
     */
    static final int LENGTH_MAX = 4096;

    private final String text;
    private final Expression condition;

    private Filter(String text, Expression condition) {
        this.text = text;
        this.condition = condition;
    }

    /**
     * Parses a selector. A blank text yields {@link #ALL}.
     *
     * @throws io.mq.core.error.BrokerException {@code INVALID_FIELD}, with the 1-based {@code position} of the error
     */
    public static Filter parse(String text) {
        if (text.isBlank()) {
            return ALL;
        }
        if (text.length() > LENGTH_MAX) {
            throw Tokens.refusal(
                    text, LENGTH_MAX, "a filter may have at most " + LENGTH_MAX + " characters; shorten it");
        }
        return new Filter(text, new Parser(text).parse());
    }

    /** Returns the source text, which is empty for {@link #ALL}. */
    public String text() {
        return text;
    }

    public boolean isAll() {
        return text.isEmpty();
    }

    /**
     * Returns true if the condition evaluates to true for the message, and false if it is false or unknown. Never
     * throws.
     *
     * @param attempt the delivery attempt, starting at 1
     */
    public boolean matches(Record record, long appendTimeMillis, int attempt) {
        return Boolean.TRUE.equals(Values.truth(condition.of(new Candidate(record, appendTimeMillis, attempt))));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Filter filter && text.equals(filter.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
