package io.mq.core.message;

/** Size calculations for the encoding of {@link java.io.DataOutput#writeUTF}, which is limited to 65,535 bytes. */
public final class ModifiedUtf8 {

    public static final int BYTES_MAX = 0xFFFF;

    /** Any string with at most this many characters fits into {@link #BYTES_MAX} bytes. */
    public static final int SAFE_CHARS_MAX = BYTES_MAX / 3;

    private ModifiedUtf8() {}

    /** Returns the encoded size in bytes. NUL takes two bytes, and each half of a surrogate pair takes three. */
    public static long sizeOf(String text) {
        return text.chars()
                .mapToLong(c -> c >= 0x800 ? 3 : c >= 0x80 || c == 0 ? 2 : 1)
                .sum();
    }
}
