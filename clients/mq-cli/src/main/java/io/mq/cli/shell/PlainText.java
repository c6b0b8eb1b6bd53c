package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Makes untrusted text safe for a terminal by escaping characters that move the cursor, reorder text or are invisible.
 * It uses JSON escape sequences, so escaped JSON keeps its meaning.
 */
public final class PlainText {

    /**
     * The zero-width non-joiner and joiner are not escaped. Emoji and several writing systems need them, and they only
     * affect the shape of adjacent characters.
     */
    private static final int NON_JOINER = 0x200c;

    private static final int JOINER = 0x200d;

    private PlainText() {}

    /** Escapes unsafe characters, including newlines and tabs. */
    public static String line(String text) {
        return lines(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** Escapes unsafe characters, but keeps newlines and tabs. */
    public static String lines(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            at += Character.charCount(point);
            if (isHarmless(point)) {
                plain.appendCodePoint(point);
                continue;
            }
            for (char unit : Character.toChars(point)) {
                plain.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
        }
        return plain.toString();
    }

    private static boolean isHarmless(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL -> point == '\n' || point == '\t';
            case Character.FORMAT -> point == JOINER || point == NON_JOINER;
            case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE -> false;
            default -> true;
        };
    }

    /**
     * Decodes up to {@code bytesMax} bytes as UTF-8, showing invalid bytes in the form {@code \xff}. Control characters
     * are not escaped.
     */
    public static String preview(byte[] bytes, int bytesMax) {
        boolean isWhole = bytes.length <= bytesMax;
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, bytesMax));
        CharBuffer text = CharBuffer.allocate(in.remaining() * "\\xff".length());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (decoder.decode(in, text, isWhole).isError()) {
            text.put("\\x").put(HexFormat.of().toHexDigits(in.get()));
        }
        return text.flip() + (isWhole ? "" : "… (" + bytes.length + " bytes)");
    }

    /** Decodes the bytes, or returns empty if they are not valid UTF-8. */
    public static Optional<String> decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
