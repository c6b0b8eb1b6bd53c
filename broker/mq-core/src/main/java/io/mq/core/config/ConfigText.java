package io.mq.core.config;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a configuration file, detecting the character encoding that the editor used. */
public final class ConfigText {

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private ConfigText() {}

    /**
     * Decodes the bytes as UTF-16 if they start with a UTF-16 byte order mark, or if one of the first two bytes is
     * zero. Otherwise decodes them as UTF-8. A line that is not valid UTF-8 is decoded as Latin-1, the traditional
     * encoding of Java properties files.
     */
    public static String decode(byte[] bytes) {
        Charset charset = charset(bytes);
        String text = charset.equals(StandardCharsets.UTF_8) ? decodeLines(bytes) : new String(bytes, charset);
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int mark = (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
        if (mark == 0xfeff || bytes[0] == 0) {
            return StandardCharsets.UTF_16BE;
        }
        return mark == 0xfffe || bytes[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    private static String decodeLines(byte[] bytes) {
        StringBuilder text = new StringBuilder(bytes.length);
        int start = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n' || i == bytes.length - 1) {
                text.append(decodeLine(ByteBuffer.wrap(bytes, start, i + 1 - start)));
                start = i + 1;
            }
        }
        return text.toString();
    }

    private static CharBuffer decodeLine(ByteBuffer line) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(line.duplicate());
        } catch (CharacterCodingException e) {
            return StandardCharsets.ISO_8859_1.decode(line);
        }
    }
}
