package io.mq.batch;

/**
 * Finds text that UTF-8 cannot encode. {@link String#getBytes} replaces half of a surrogate pair with a question mark.
 *
 * @hidden for internal use only
 */
public final class Surrogates {
    private Surrogates() {}

    /** Returns the index of the next surrogate that is not part of a pair, or -1. */
    public static int findUnpaired(String text, int fromIndex) {
        int index = fromIndex;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                return index;
            }
            index += Character.charCount(codePoint);
        }
        return -1;
    }

    /** @throws IllegalArgumentException if the text has an unpaired surrogate */
    public static String requirePaired(String name, String text) {
        int index = findUnpaired(text, 0);
        if (index >= 0) {
            throw new IllegalArgumentException(
                    "%s has an unpaired surrogate at index %d, which UTF-8 cannot encode; cut texts between characters, and send binary data as bytes"
                            .formatted(name, index));
        }
        return text;
    }
}
