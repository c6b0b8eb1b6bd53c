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

/** Decodes the bytes of a JSON body. */
final class BodyText {

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private BodyText() {}

    /** @throws BrokerException if the bytes are invalid in their charset; they are never replaced silently */
    static String decode(byte[] body, MediaType type) {
        String text = new String(body, validCharset(body, type));
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Like {@link #decode}, but never holds the whole text, and keeps a byte order mark. */
    static Reader reader(byte[] body, MediaType type) {
        return new InputStreamReader(new ByteArrayInputStream(body), validCharset(body, type));
    }

    private static Charset validCharset(byte[] body, MediaType type) {
        Charset charset = charset(body, type);
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(body);
        CharBuffer discarded = CharBuffer.allocate(256);
        CoderResult result;
        do {
            result = decoder.decode(bytes, discarded.clear(), true);
        } while (result.isOverflow());
        if (result.isError()) {
            long line = new String(body, 0, bytes.position(), charset)
                            .chars()
                            .filter(c -> c == '\n')
                            .count()
                    + 1;
            throw Field.invalid(
                    "body",
                    "is not valid %s at byte %d, in line %d; send UTF-8, or name its charset in Content-Type"
                            .formatted(charset, bytes.position(), line));
        }
        return charset;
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
