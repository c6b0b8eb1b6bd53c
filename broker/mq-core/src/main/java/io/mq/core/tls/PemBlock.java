package io.mq.core.tls;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468), delimited by its BEGIN and END lines.
 *
 * @param label for example {@code CERTIFICATE}
 * @param headers the legacy RFC 1421 headers, or empty
 * @param contents the decoded DER bytes
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
record PemBlock(String label, String headers, byte[] contents) {

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

    /** Matches {@code Name: value} header lines, including their continuation lines. */
    private static final Pattern HEADERS = Pattern.compile("\\s*((?:[\\w-]+:.*\\R(?:[ \\t].*\\R)*)*)");

    static boolean isIn(String text) {
        return BEGIN.matcher(text).find();
    }

    /**
     * Parses all blocks in order, ignoring any text between them.
     *
     * @throws IllegalArgumentException if a block is malformed
     */
    static List<PemBlock> allIn(String text) {
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            String label = begin.group(1);
            String endLine = "-----END " + label + "-----";
            int end = text.indexOf(endLine, begin.end());
            if (end < 0) {
                throw new IllegalArgumentException("has a %s without its last line, %s".formatted(label, endLine));
            }
            blocks.add(of(label, text.substring(begin.end(), end)));
            position = end + endLine.length();
        }
        return blocks;
    }

    private static PemBlock of(String label, String body) {
        Matcher headers = HEADERS.matcher(body);
        int start = headers.lookingAt() ? headers.end() : 0;
        try {
            // The MIME decoder skips line breaks and the extra whitespace that some tools write.
            return new PemBlock(
                    label,
                    start == 0 ? "" : headers.group(1),
                    Base64.getMimeDecoder().decode(body.substring(start)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("has an incomplete %s".formatted(label), e);
        }
    }
}
