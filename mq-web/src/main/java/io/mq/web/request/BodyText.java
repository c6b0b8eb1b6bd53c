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
import java.util.stream.IntStream;

/** Decodes a JSON body in the charset of its Content-Type, or else as UTF-8. */
final class BodyText {

    private static final int PIECE_CHARS = 256;

    private BodyText() {}

    /** @throws BrokerException if the bytes are invalid in their charset; they are never replaced silently */
    static String decode(byte[] body, MediaType type) {
        String text = new String(body, checkedCharset(body, type));
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Like {@link #decode}, but never holds the whole text, and keeps a byte order mark. */
    static Reader reader(byte[] body, MediaType type) {
        return new InputStreamReader(new ByteArrayInputStream(body), checkedCharset(body, type));
    }

    /** Checks before the parser runs, so that a wrong charset is reported instead of the syntax errors that it causes. */
    private static Charset checkedCharset(byte[] body, MediaType type) {
        Charset charset = charset(type.getParameters().get(MediaType.CHARSET_PARAMETER));
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(body);
        CharBuffer piece = CharBuffer.allocate(PIECE_CHARS);
        CoderResult result = decoder.decode(bytes, piece, true);
        // JSON in UTF-16 can be valid UTF-8, but then has a zero among its first two characters.
        if (piece.position() > 1 && (piece.get(0) == 0 || piece.get(1) == 0)) {
            throw invalid(body, charset, 0);
        }
        while (result.isOverflow()) {
            result = decoder.decode(bytes, piece.clear(), true);
        }
        if (result.isError()) {
            throw invalid(body, charset, bytes.position());
        }
        return charset;
    }

    private static BrokerException invalid(byte[] body, Charset charset, int position) {
        long line =
                1 + IntStream.range(0, position).filter(at -> body[at] == '\n').count();
        return Field.invalid(
                "body",
                "is not valid %s at byte %d, in line %d; send UTF-8, or name its charset in Content-Type"
                        .formatted(charset, position, line));
    }

    private static Charset charset(String name) {
        try {
            return name == null ? StandardCharsets.UTF_8 : Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw Field.invalid(
                    "Content-Type", "has the charset %s, which is not known; send UTF-8".formatted(Field.quoted(name)));
        }
    }
}
