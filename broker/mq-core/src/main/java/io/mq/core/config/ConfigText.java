package io.mq.core.config;

import java.io.CharConversionException;
import java.nio.charset.StandardCharsets;

/** Decodes the files that configure a node. */
public final class ConfigText {

    private ConfigText() {}

    /**
     * Returns the text without its byte order mark.
     *
     * @throws CharConversionException if the bytes are not UTF-8 text. UTF-16 can be valid UTF-8, but has zero bytes.
     */
    public static String decode(byte[] bytes) throws CharConversionException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.contains("\uFFFD") || text.contains("\0")) {
            throw new CharConversionException("it is not UTF-8 text, and needs converting, for example with iconv");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
