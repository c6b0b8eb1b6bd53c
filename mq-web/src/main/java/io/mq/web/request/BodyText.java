package io.mq.web.request;

import io.mq.core.error.BrokerException;
import jakarta.ws.rs.core.MediaType;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Decodes the bytes of a JSON body. */
final class BodyText {

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private BodyText() {}

    /** @throws BrokerException if the bytes are invalid in their charset; they are never replaced silently */
    static String decode(byte[] body, MediaType type) {
        Charset charset = charset(body, type);
        ByteBuffer bytes = ByteBuffer.wrap(body);
        try {
            String text = charset.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(bytes)
                    .toString();
            return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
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
