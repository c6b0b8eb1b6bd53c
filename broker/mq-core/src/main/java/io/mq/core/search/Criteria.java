package io.mq.core.search;

import io.mq.batch.Record;
import io.mq.core.filter.Filter;
import io.mq.core.message.Bounds;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The conditions of a search. A message must meet all of them.
 *
 * @param headers the required headers by name; an empty value matches any value
 * @param text text that must occur in the payload, key or a header, ignoring case; empty to match all messages
 */
public record Criteria(Optional<ByteBuffer> key, Map<String, String> headers, String text, Filter filter) {

    /** The maximum length of the search text, which bounds the work per searched byte. */
    private static final int TEXT_CHARS_MAX = 256;

    static final int PIECE_CHARS = 32 << 10;

    public Criteria {
        if (text.length() > TEXT_CHARS_MAX) {
            throw Bounds.invalid("text", "must have at most %d characters".formatted(TEXT_CHARS_MAX));
        }
        text = folded(text);
    }

    /**
     * Converts text to lower case for a case-insensitive search. Also replaces the word-final Greek sigma (ς) with the
     * ordinary one (σ). Otherwise a search text that ends in a sigma would not match in the middle of a word.
     */
    private static String folded(String text) {
        return text.toLowerCase(Locale.ROOT).replace('ς', 'σ');
    }

    public boolean areMetBy(Record record, long appendTimeMillis, Supplier<String> id) {
        return (key.isEmpty() || key.equals(record.key()))
                && (headers.isEmpty() || hasHeaders(record))
                && filter.matches(record, appendTimeMillis, 1, id)
                && (text.isEmpty() || hasText(record));
    }

    private boolean hasHeaders(Record record) {
        return headers.entrySet().stream()
                .allMatch(wanted -> record.headers().stream()
                        .filter(header -> header.name().equals(wanted.getKey()))
                        .anyMatch(header ->
                                wanted.getValue().isEmpty() || header.value().equals(wanted.getValue())));
    }

    private boolean hasText(Record record) {
        return isIn(record.payload())
                || record.key().filter(this::isIn).isPresent()
                || record.headers().stream().anyMatch(header -> isIn(header.name()) || isIn(header.value()));
    }

    /**
     * Returns whether the UTF-8 bytes contain the search text. Works in chunks, because decoding and lower-casing a
     * whole payload would need six times its size in memory.
     */
    private boolean isIn(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
        ByteBuffer rest = bytes.duplicate();
        CharBuffer piece = CharBuffer.allocate(Math.min(PIECE_CHARS, rest.remaining()));
        String overlap = "";
        while (rest.hasRemaining()) {
            decoder.decode(rest, piece.clear(), true);
            String content = overlap + folded(piece.flip().toString());
            if (content.contains(text)) {
                return true;
            }
            overlap = content.substring(Math.max(0, content.length() - text.length()));
        }
        return false;
    }

    private boolean isIn(String content) {
        return folded(content).contains(text);
    }
}
