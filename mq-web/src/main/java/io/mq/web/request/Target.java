package io.mq.web.request;

import io.mq.core.error.BrokerException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Validates the percent-encoding of a request's path or query. Source: RFC 3986, 2.1. */
public final class Target {

    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7F]");

    private Target() {}

    /**
     * Returns the name in a decoded path segment. Dots and backslashes may be encoded twice, because browsers and servers
     * treat them as path syntax even if they are encoded once. This is unambiguous, because no name contains a {@code %}.
     */
    public static String nameIn(String segment) {
        return segment.indexOf('%') < 0
                ? segment
                : segment.replaceAll("%2[Ee]", ".").replaceAll("%5[Cc]", "\\\\");
    }

    /**
     * Percent-encodes raw non-ASCII bytes and checks that the result decodes, so that no later step silently replaces
     * invalid characters.
     *
     * @param place {@code path} or {@code query}
     * @param sent the received text, with one character per byte
     * @throws BrokerException if a {@code %} lacks its two digits, or the bytes are not valid UTF-8
     */
    public static String encoded(String place, String sent) {
        String encoded = NOT_ASCII
                .matcher(sent)
                .replaceAll(match -> "%%%02X".formatted((int) match.group().charAt(0)));
        try {
            byte[] bytes =
                    URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            return encoded;
        } catch (IllegalArgumentException e) {
            throw Field.invalid(place, "has a % without two hexadecimal digits; write %25 for a literal percent sign");
        } catch (CharacterCodingException e) {
            throw Field.invalid(place, "has bytes that are not valid UTF-8; write ä as %C3%A4, for example");
        }
    }
}
