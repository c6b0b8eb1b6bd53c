package io.mq.web.request;

import io.mq.core.error.BrokerException;
import io.mq.core.message.topic.DeduplicationId;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The header with a publish's deduplication id. Its value is the bare id in UTF-8, or has a form of RFC 9651: a string
 * such as {@code "order-7"}, or a display string such as {@code %"caf%c3%a9"}.
 */
public final class IdempotencyKey {
    public static final String HEADER = "Idempotency-Key";

    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\]|\\\\[\"\\\\])*+\"");
    private static final Pattern DISPLAY_STRING = Pattern.compile("%\"(?:[^\"%]|%\\p{XDigit}{2})*+\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private IdempotencyKey() {}

    /**
     * @param values the header's values with one character per byte; null or empty without the header
     * @throws BrokerException if the header is empty, repeated, malformed or too long
     */
    public static Optional<DeduplicationId> parse(List<String> values) {
        if (values == null || values.isEmpty()) {
            return Optional.empty();
        }
        if (values.size() > 1) {
            throw Field.invalid(HEADER, "is specified more than once; send one header");
        }
        byte[] id = unquote(values.get(0))
                .orElseThrow(
                        () -> Field.invalid(HEADER, "has malformed quotes or escapes; write order-7 or \"order-7\""));
        if (id.length == 0) {
            throw Field.invalid(HEADER, "is empty; send an id, or omit the header");
        }
        try {
            return DeduplicationId.parse(
                    HEADER,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(id))
                            .toString());
        } catch (CharacterCodingException e) {
            throw Field.invalid(HEADER, "is not UTF-8; percent-encode the id as in %\"caf%c3%a9\"");
        }
    }

    /** Returns a value with the same id in printable ASCII. A malformed value is returned unchanged. */
    public static String toAscii(String value) {
        return unquote(value)
                .map(id -> "%\"" + HexFormat.of().withPrefix("%").formatHex(id) + "\"")
                .orElse(value);
    }

    private static Optional<byte[]> unquote(String value) {
        String id = value;
        if (STRING.matcher(value).matches()) {
            id = ESCAPE.matcher(value.substring(1, value.length() - 1)).replaceAll("$1");
        } else if (DISPLAY_STRING.matcher(value).matches()) {
            id = URLDecoder.decode(
                    value.substring(2, value.length() - 1).replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        } else if (value.startsWith("\"") || value.startsWith("%\"")) {
            return Optional.empty();
        }
        return Optional.of(id.getBytes(StandardCharsets.ISO_8859_1));
    }
}
