package io.mq.core.config;

import java.io.CharConversionException;
import java.nio.charset.StandardCharsets;

/** Decodes the files that configure a node. */
public final class ConfigText {

    private ConfigText() {}

    /**
     * Returns the text without its byte order mark.
     *
     * @throws CharConversionException if the bytes are neither UTF-8 nor marked as UTF-16. Unmarked UTF-16 can be valid
     *     UTF-8, but has zero bytes.
     */
    public static String decode(byte[] bytes) throws CharConversionException {
        String text = new String(bytes, isMarkedAsUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        if (text.contains("\uFFFD") || text.contains("\0")) {
            throw new CharConversionException("it is not UTF-8 text, and needs converting, for example with iconv");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns whether the bytes start with a byte order mark of UTF-16, as the files of Windows PowerShell do. */
    public static boolean isMarkedAsUtf16(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        return mark == 0xFEFF || mark == 0xFFFE;
    }
}
