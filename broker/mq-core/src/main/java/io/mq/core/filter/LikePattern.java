package io.mq.core.filter;

import java.util.HashMap;
import java.util.Map;

/**
 * Matches the pattern of a LIKE operator with the shift-and algorithm (Baeza-Yates and Gonnet). It reads each input
 * character once, regardless of the number of wildcards. Bit n of the state is set if the first n characters of the
 * pattern have matched.
 */
final class LikePattern {

    static final int NO_ESCAPE = -1;

    /**
     * The maximum pattern length. The matcher uses one bit per pattern character, so its state fits into four
     * {@code long} values.
     */
    private static final int LENGTH_MAX = 255;

    /** Maps each literal character to a bit mask of its positions in the pattern. */
    private final Map<Integer, long[]> literals = new HashMap<>();

    /** A bit mask of the positions of the {@code _} wildcard, which matches any one character. */
    private final long[] any;

    /**
     * A bit mask of the pattern positions that are followed by {@code %}. That wildcard matches any further input, so
     * the matcher never clears these bits once it has set them.
     */
    private final long[] staying;

    private final int last;

    /** @throws IllegalArgumentException if the pattern is invalid; the message is meant for the user */
    LikePattern(String pattern, int escape) {
        int[] characters = pattern.codePoints().toArray();
        if (characters.length > LENGTH_MAX) {
            throw new IllegalArgumentException("a pattern may have at most " + LENGTH_MAX + " characters; shorten it");
        }
        int words = characters.length / Long.SIZE + 1;
        any = new long[words];
        staying = new long[words];
        int bit = 0;
        boolean escaped = false;
        for (int character : characters) {
            if (escaped || (character != escape && character != '%' && character != '_')) {
                set(literals.computeIfAbsent(character, _ -> new long[words]), ++bit);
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
            throw new IllegalArgumentException(
                    "the pattern ends with its escape character; double the character to match it literally");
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
