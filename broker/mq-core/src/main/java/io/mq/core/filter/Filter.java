package io.mq.core.filter;

import io.mq.batch.Record;
import java.util.Collections;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A message selector (Jakarta Messaging 3.1, section 3.8.1) over a message's headers, key, timestamp and delivery
 * attempt. By default, headers are converted to the type that an operator needs. A text that begins with {@code jms:}
 * is in the strict dialect, which has the syntax and the typed properties of the specification. Immutable.
 */
public final class Filter {

    public static final Filter ALL = new Filter("", message -> true, false, 0, 0, null);

    /**
     * The maximum filter length. It allows a list of a hundred UUIDs, and also bounds the evaluation cost per message.
     */
    static final int LENGTH_MAX = 4096;

    /** The maximum length of a consumer's selector. Camel needs about 60 characters per outstanding request. */
    private static final int SELECTOR_LENGTH_MAX = 256 << 10;

    static final String STRICT_PREFIX = "jms:";

    private final String text;
    private final Expression condition;
    private final boolean usesAttempt;
    private final int heapBytes;
    private final int cost;

    /** Null unless the filter belongs to a search. */
    private final SearchNames searchNames;

    private Filter(
            String text, Expression condition, boolean usesAttempt, int heapBytes, int cost, SearchNames searchNames) {
        this.text = text;
        this.condition = condition;
        this.usesAttempt = usesAttempt;
        this.heapBytes = heapBytes;
        this.cost = cost;
        this.searchNames = searchNames;
    }

    /**
     * Parses a group's filter, which may be a stored one with {@link Ambiguities}. A blank text yields {@link #ALL}.
     *
     * @throws io.mq.core.error.BrokerException {@code INVALID_FIELD}, with the 1-based {@code position} of the error
     */
    public static Filter parse(String text) {
        return parse("filter", text, LENGTH_MAX, null);
    }

    /** Parses a consumer's selector. It is not stored, so its sets of strings may be much larger, and it is always new. */
    public static Filter parseSelector(String text) {
        Filter selector = parse("selector", text, SELECTOR_LENGTH_MAX, null);
        Ambiguities.requireNone("selector", text, false);
        return selector;
    }

    /** Parses the filter of a search, in whose default dialect names can also be fields of a JSON payload. */
    public static Filter parseForSearch(String text) {
        Filter filter = parse("filter", text, LENGTH_MAX, text.startsWith(STRICT_PREFIX) ? null : new SearchNames());
        Ambiguities.requireNone("filter", text, true);
        return filter;
    }

    private static Filter parse(String field, String text, int lengthMax, SearchNames searchNames) {
        boolean isStrict = text.startsWith(STRICT_PREFIX);
        String body = isStrict ? text.substring(STRICT_PREFIX.length()) : text;
        if (text.isBlank()) {
            return ALL;
        }
        if (text.length() > lengthMax) {
            throw Tokens.refusal(
                    field,
                    text,
                    lengthMax,
                    "a " + field + " may have at most " + lengthMax + " characters; shorten it");
        }
        if (body.isBlank()) {
            return ALL;
        }
        Parser parser = new Parser(field, body, isStrict, searchNames);
        Expression condition = parser.parse();
        return new Filter(
                text,
                condition,
                parser.usesAttempt(),
                parser.heapBytes() + 4 * text.length(),
                parser.cost(),
                searchNames);
    }

    /** Returns whether the result for a message can change from one delivery attempt to the next. */
    public boolean usesAttempt() {
        return usesAttempt;
    }

    /** Returns the names that {@link #parseForSearch} has found. Other filters report none. */
    public SearchNames searchNames() {
        return searchNames == null ? new SearchNames() : searchNames;
    }

    public int heapBytes() {
        return heapBytes;
    }

    /** Returns whether this is a selector beyond the length of a filter, which can take megabytes of heap. */
    public boolean isLong() {
        return text.length() > LENGTH_MAX;
    }

    /** Returns the cost of testing a message, as the number of characters outside sets of strings. */
    public int cost() {
        return cost;
    }

    /** Returns the ids if the whole filter is {@code JMSCorrelationID = 'a' OR ...}, and no ids otherwise. */
    public Set<String> correlationIds() {
        return condition instanceof Equalities chain && chain.operand().name().equals(JmsFields.CORRELATION_ID)
                ? Collections.unmodifiableSet(chain.texts())
                : Set.of();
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
     * @param id supplies mq's id of the message
     */
    public boolean matches(Record record, long appendTimeMillis, int attempt, Supplier<String> id) {
        SearchNames.Fields fields = searchNames == null ? null : searchNames.fieldsOf(record);
        return Boolean.TRUE.equals(
                Values.truth(condition.of(new Candidate(record, appendTimeMillis, attempt, id, fields))));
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
