package io.mq.core.message;

/** The encoding of {@link java.io.DataOutput#writeUTF}, which fails for a text that takes more than 65,535 bytes. */
public final class ModifiedUtf8 {

    public static final int BYTES_MAX = 0xFFFF;

    /** Any text of so many characters fits. */
    public static final int SAFE_CHARS_MAX = BYTES_MAX / 3;

    private ModifiedUtf8() {}

    /** NUL takes two bytes, and each half of a surrogate pair three. */
    public static long sizeOf(String text) {
        return text.chars()
                .mapToLong(c -> c >= 0x800 ? 3 : c >= 0x80 || c == 0 ? 2 : 1)
                .sum();
    }
}
