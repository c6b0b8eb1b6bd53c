package io.mq.core.filter;

import java.util.HashMap;
import java.util.Map;

/**
 * The pattern of a LIKE. It looks at each character of a text once, however many wildcards it has: bit n of the state
 * says that the first n characters of the pattern have matched (shift-and, after Baeza-Yates and Gonnet).
 */
final class LikePattern {

    static final int NO_ESCAPE = -1;

    /** Keeps the state within four words. */
    private static final int LENGTH_MAX = 255;

    /** For each character, the bits that it leads to. */
    private final Map<Integer, long[]> literals = new HashMap<>();

    /** The bits that any character leads to: {@code _}. */
    private final long[] any;

    /** The bits that stay set: {@code %}. */
    private final long[] staying;

    private final int last;

    /** @throws IllegalArgumentException with words for whoever wrote the pattern */
    LikePattern(String pattern, int escape) {
        int[] characters = pattern.codePoints().toArray();
        if (characters.length > LENGTH_MAX) {
            throw new IllegalArgumentException("a pattern has at most " + LENGTH_MAX + " characters; shorten it");
        }
        int words = characters.length / Long.SIZE + 1;
        any = new long[words];
        staying = new long[words];
        int bit = 0;
        boolean escaped = false;
        for (int character : characters) {
            if (escaped || (character != escape && character != '%' && character != '_')) {
                set(literals.computeIfAbsent(character, unused -> new long[words]), ++bit);
                escaped = false;
            } else if (character == escape) {
                escaped = true;
            } else if (character == '%') {
                set(staying, bit);
            } else {
                set(any, ++bit);
            }
        }
        if (escaped) {
            throw new IllegalArgumentException("the pattern ends with its escape character; double that to match it");
        }
        last = bit;
    }

    boolean matches(String text) {
        long[] state = new long[any.length];
        set(state, 0);
        long alive = 1;
        for (int at = 0; at < text.length() && alive != 0; ) {
            int character = text.codePointAt(at);
            at += Character.charCount(character);
            long[] literal = literals.getOrDefault(character, any);
            long carry = 0;
            alive = 0;
            for (int word = 0; word < state.length; word++) {
                long before = state[word];
                state[word] = (((before << 1) | carry) & (literal[word] | any[word])) | (before & staying[word]);
                carry = before >>> (Long.SIZE - 1);
                alive |= state[word];
            }
        }
        return (state[last / Long.SIZE] & (1L << last)) != 0;
    }

    private static void set(long[] bits, int bit) {
        bits[bit / Long.SIZE] |= 1L << bit;
    }
}
