package io.mq.jms.internal.destination;

import io.mq.batch.NameEscapes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Maps a client id and a subscription name, which may be any text, to a group name. Different pairs get different
 * names. The mapping must never change, because durable subscriptions are found by it.
 */
final class GroupNames {
    /** Two parts of this length and the prefix fit the broker's limit of 249 characters. */
    private static final int PART_CHARS_MAX = 116;

    private static final int HASH_BYTES = 16;

    private GroupNames() {}

    static String of(boolean isDurable, String clientId, String name) {
        return (isDurable ? "jms.durable." : "jms.shared.") + (clientId == null ? "" : escape(clientId, false)) + "."
                + escape(name, true);
    }

    /** Replaces each other UTF-8 byte than a letter, digit or hyphen by an underscore and two hexadecimal digits. */
    static String escape(String text, boolean keepsDots) {
        String escaped = NameEscapes.escape(text, keepsDots ? ".-" : "-");
        if (escaped.length() <= PART_CHARS_MAX) {
            return escaped;
        }
        // Escaping never yields two underscores in a row, so a shortened part cannot equal a complete one.
        String suffix = "__" + HexFormat.of().formatHex(sha256(text.getBytes(StandardCharsets.UTF_8)), 0, HASH_BYTES);
        return escaped.substring(0, PART_CHARS_MAX - suffix.length()) + suffix;
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
