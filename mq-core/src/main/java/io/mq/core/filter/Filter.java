package io.mq.core.filter;

import io.mq.batch.Record;

/** A message selector (Jakarta Messaging 3.1, section 3.8.1) over headers, key, time and attempt. Immutable. */
public final class Filter {

    public static final Filter ALL = new Filter("", message -> true);

    /** Room for a list of a hundred UUIDs. It bounds the work for each message, too. */
    static final int LENGTH_MAX = 4096;

    private final String text;
    private final Expression condition;

    private Filter(String text, Expression condition) {
        this.text = text;
        this.condition = condition;
    }

    /**
     * @param text blank for {@link #ALL}
     * @throws io.mq.core.error.BrokerException {@code INVALID_FIELD}, with the {@code position} of the error, from 1
     */
    public static Filter parse(String text) {
        if (text.isBlank()) {
            return ALL;
        }
        if (text.length() > LENGTH_MAX) {
            throw Tokens.refusal(text, LENGTH_MAX, "a filter has at most " + LENGTH_MAX + " characters; shorten it");
        }
        return new Filter(text, new Parser(text).parse());
    }

    /** As it was given; empty for {@link #ALL}. */
    public String text() {
        return text;
    }

    public boolean isAll() {
        return text.isEmpty();
    }

    /**
     * Whether the condition is true of a message, and neither false nor unknown. Never throws.
     *
     * @param attempt 1 for the first delivery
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
