package io.mq.core.filter;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tokenizer for filters. */
final class Tokens {

    enum Kind {
        /** An operator, a punctuation mark, or a keyword converted to upper case. */
        SYMBOL,
        NAME,
        QUOTED_NAME,
        TEXT,
        NUMBER,
        END
    }

    private static final Set<String> KEYWORDS =
            Set.of("NULL", "TRUE", "FALSE", "NOT", "AND", "OR", "BETWEEN", "LIKE", "IN", "IS", "ESCAPE");
    private static final Pattern NAME = Pattern.compile("\\p{javaJavaIdentifierStart}[.\\p{javaJavaIdentifierPart}]*+");
    private static final Pattern PATH =
            Pattern.compile("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*+(?:" + FieldPath.STEP + ")*+");
    private static final Pattern NUMBER = Pattern.compile(Values.DECIMAL + "[.\\w]*+");
    private static final Pattern SYMBOL = Pattern.compile("<>|<=|>=|!=|[-+*/=<>(),]");

    private static final int EXCERPT_LENGTH = 20;

    /** The header fields that Jakarta Messaging excludes from selectors. */
    private static final Set<String> UNSELECTABLE =
            Set.of("JMSDestination", "JMSReplyTo", "JMSExpiration", "JMSRedelivered", "JMSDeliveryTime");

    private final String field;
    private final String text;
    private final boolean isStrict;
    private final boolean hasPaths;
    private int count;
    private int freeChars;
    private int start;
    private int end;
    private Kind kind;
    private String value;

    Tokens(String field, String text, boolean isStrict, boolean hasPaths) {
        this.field = field;
        this.text = text;
        this.isStrict = isStrict;
        this.hasPaths = hasPaths;
        advance();
    }

    /** Returns the number of tokens read so far. */
    int count() {
        return count;
    }

    Kind kind() {
        return kind;
    }

    /** Returns the index at which the next token begins. */
    int place() {
        return start;
    }

    /** Returns the index after the next token. */
    int end() {
        return end;
    }

    /** Returns the characters consumed so far, except those that only added strings to a set. */
    int cost() {
        return start - freeChars;
    }

    /** Returns to an earlier {@link #cost}, because the text since then only added strings to a set. */
    void resetCost(int cost) {
        freeChars = start - cost;
    }

    boolean isAt(String symbol) {
        return kind == Kind.SYMBOL && value.equals(symbol);
    }

    /** Consumes the next token and returns its text without quotes. */
    String take() {
        String taken = value;
        advance();
        return taken;
    }

    boolean tryTake(String symbol) {
        boolean there = isAt(symbol);
        if (there) {
            advance();
        }
        return there;
    }

    void expect(String symbol) {
        if (!tryTake(symbol)) {
            throw refusal(start, "expected " + symbol);
        }
    }

    BrokerException refusal(int place, String why) {
        return refusal(field, text, place, why);
    }

    static BrokerException refusal(String field, String text, int place, String why) {
        int position = text.codePointCount(0, place) + 1;
        int[] excerpt = text.substring(place).codePoints().limit(EXCERPT_LENGTH).toArray();
        String where = excerpt.length == 0 ? "its end" : new String(excerpt, 0, excerpt.length);
        return BrokerException.of(
                Reason.INVALID_FIELD,
                field + " is invalid at character " + position + " (" + where + "): " + why,
                Map.of("field", field, "position", Integer.toString(position)));
    }

    private void advance() {
        start = end;
        while (start < text.length() && Character.isWhitespace(text.charAt(start))) {
            start++;
        }
        if (cost() > Filter.LENGTH_MAX) {
            throw refusal(
                    start,
                    "a selector may have at most " + Filter.LENGTH_MAX
                            + " characters besides IN lists of strings and chains such as id = 'a' OR id = 'b'; shorten it");
        }
        if (start == text.length()) {
            kind = Kind.END;
        } else if (text.charAt(start) == '\'') {
            readQuoted("'", Kind.TEXT);
        } else if (text.charAt(start) == '"') {
            readQuoted("\"", Kind.QUOTED_NAME);
        } else if (tryRead(hasPaths ? PATH : NAME, Kind.NAME)) {
            String upper = value.toUpperCase(Locale.ROOT);
            if (KEYWORDS.contains(upper)) {
                kind = Kind.SYMBOL;
                value = upper;
            }
        } else if (hasPaths && text.charAt(start) == '[') {
            throw refusal(start, "expected a path such as items[0].sku, items[*].sku or $.\"order-id\"");
        } else if (!tryRead(NUMBER, Kind.NUMBER) && !tryRead(SYMBOL, Kind.SYMBOL)) {
            throw refusal(start, "expected a name, a value or an operator such as =, <>, AND, OR, NOT");
        }
        count++;
        if (isStrict) {
            requireStandard();
        }
    }

    private void requireStandard() {
        if (isAt("!=")) {
            throw refusal(start, "Jakarta Messaging has no != operator; write <>");
        }
        if (kind == Kind.QUOTED_NAME && !value.startsWith("mq.")) {
            throw refusal(start, "text goes in single quotes; double quotes are only for names that begin with mq.");
        }
        if (kind == Kind.NAME && value.contains(".")) {
            throw refusal(start, "a name must be a Java identifier, without dots");
        }
        if (kind == Kind.NAME && UNSELECTABLE.contains(value)) {
            throw refusal(start, "a selector cannot refer to this header field; copy its value into a property");
        }
    }

    private boolean tryRead(Pattern pattern, Kind found) {
        Matcher matcher = pattern.matcher(text).region(start, text.length());
        if (!matcher.lookingAt()) {
            return false;
        }
        kind = found;
        value = matcher.group();
        end = matcher.end();
        return true;
    }

    private void readQuoted(String quote, Kind found) {
        int closing = text.indexOf(quote, start + 1);
        while (closing >= 0 && text.startsWith(quote, closing + 1)) {
            closing = text.indexOf(quote, closing + 2);
        }
        if (closing < 0) {
            throw refusal(start, "the closing " + quote + " is missing");
        }
        kind = found;
        value = text.substring(start + 1, closing).replace(quote + quote, quote);
        end = closing + 1;
    }
}
