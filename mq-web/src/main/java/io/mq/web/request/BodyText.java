package io.mq.web.request;

import io.mq.core.error.BrokerException;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Decodes the bytes of a JSON body. */
final class BodyText {

    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final char REPLACEMENT = '\uFFFD';
    private static final int PIECE_CHARS = 256;

    private BodyText() {}

    /** @throws BrokerException if the bytes are invalid in their charset; they are never replaced silently */
    static String decode(byte[] body, MediaType type) {
        Charset charset = charset(body, type);
        String text = new String(body, charset);
        // The constructor replaces invalid bytes with this character, but the client may also have sent it.
        if (text.indexOf(REPLACEMENT) >= 0) {
            requireValid(body, charset);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Like {@link #decode}, but never holds the whole text, and keeps a byte order mark. */
    static Reader reader(byte[] body, MediaType type) {
        Charset charset = charset(body, type);
        // Check first, so that a wrong charset is reported instead of the syntax errors that it causes.
        requireValid(body, charset);
        return new InputStreamReader(new ByteArrayInputStream(body), charset);
    }

    private static void requireValid(byte[] body, Charset charset) {
        ByteBuffer bytes = ByteBuffer.wrap(body);
        if (scan(bytes, charset, piece -> {})) {
            return;
        }
        LongAdder lineEnds = new LongAdder();
        scan(
                bytes.rewind(),
                charset,
                piece -> lineEnds.add(piece.chars().filter(c -> c == '\n').count()));
        throw Field.invalid(
                "body",
                "is not valid %s at byte %d, in line %d; send UTF-8, or name its charset in Content-Type"
                        .formatted(charset, bytes.position(), lineEnds.sum() + 1));
    }

    /** Decodes piece by piece. Stops at the first invalid byte, and then returns false. */
    private static boolean scan(ByteBuffer bytes, Charset charset, Consumer<CharBuffer> action) {
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer piece = CharBuffer.allocate(PIECE_CHARS);
        CoderResult result;
        do {
            result = decoder.decode(bytes, piece.clear(), true);
            action.accept(piece.flip());
        } while (result.isOverflow());
        return !result.isError();
    }

    /**
     * Detects the charset from the body's first two bytes, and falls back to the Content-Type. JSON starts with an
     * ASCII character, so a zero in these bytes indicates UTF-16 even without a byte order mark.
     */
    private static Charset charset(byte[] body, MediaType type) {
        int first = body.length < 2 ? -1 : (((body[0] & 0xFF) << 8) | (body[1] & 0xFF));
        if (first == 0xFEFF || (first >= 0 && body[0] == 0)) {
            return StandardCharsets.UTF_16BE;
        }
        if (first == 0xFFFE || (first >= 0 && body[1] == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        String name = type.getParameters().get(MediaType.CHARSET_PARAMETER);
        if (name == null || first == 0xEFBB) {
            return StandardCharsets.UTF_8;
        }
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw Field.invalid(
                    "Content-Type", "has the charset %s, which is not known; send UTF-8".formatted(Field.quoted(name)));
        }
    }
}
