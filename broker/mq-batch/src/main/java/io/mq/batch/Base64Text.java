package io.mq.batch;

import java.util.Arrays;
import java.util.Base64;

/**
 * Decodes the base64 in JSON messages. Like protobuf's JSON mapping, it accepts the standard and the URL-safe alphabet,
 * with or without padding. Not meant for applications.
 */
public final class Base64Text {

    private Base64Text() {}

    /**
     * Decodes only text that an encoder can have written. The JDK ignores the surplus bits of the last character, which
     * an encoder leaves zero (RFC 4648, section 3.5), so it would turn text such as {@code order-1234} into other bytes.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static byte[] decode(String text) {
        boolean isUrlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        byte[] bytes = (isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
        int wholeGroups = bytes.length / 3;
        String lastGroup = (isUrlSafe ? Base64.getUrlEncoder() : Base64.getEncoder())
                .withoutPadding()
                .encodeToString(Arrays.copyOfRange(bytes, 3 * wholeGroups, bytes.length));
        if (!text.startsWith(lastGroup, 4 * wholeGroups)) {
            throw new IllegalArgumentException("no base64 encoder ends its output with this character");
        }
        return bytes;
    }
}
