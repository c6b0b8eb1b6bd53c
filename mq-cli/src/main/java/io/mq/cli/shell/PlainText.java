package io.mq.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Makes others' text harmless for a terminal: whatever would move the cursor, reorder a line or hide in it is spelled
 * out. The escapes are those of JSON, so JSON means the same afterwards.
 */
public final class PlainText {

    /** Emoji and several scripts need these two, which only shape their neighbours. */
    private static final int NON_JOINER = 0x200c;

    private static final int JOINER = 0x200d;

    private PlainText() {}

    /** Line ends and tabs are spelled out, too. */
    public static String line(String text) {
        return lines(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** Line ends and tabs stay. */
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

    /** The beginning of some bytes, with those that are not UTF-8 as {@code \xff}. It still has its controls. */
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

    /** Empty where the bytes are not UTF-8. */
    public static Optional<String> decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
