package io.mq.core.message.group;

import io.mq.batch.NameEscapes;
import io.mq.core.message.Names;
import io.mq.core.message.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The id by which a Kafka client knows a group. The mapping to names must never change, because offsets and access
 * rules are stored by name.
 *
 * @param text the id, which may contain any character
 * @param name the group's name in mq
 */
public record KafkaGroupId(String text, String name) {

    public static final int CHARS_MAX = 1024;

    private static final int HASH_BYTES = 16;
    private static final Pattern ESCAPE = Pattern.compile("_[0-9A-F]{2}");
    private static final int KEPT_CHARS = Names.CHARS_MAX - 1 - 2 * HASH_BYTES;
    private static final Pattern SHORTENED = Pattern.compile(".{" + KEPT_CHARS + "}_[0-9A-F]{" + 2 * HASH_BYTES + "}");

    /** A name that would be too long keeps its start, so that prefix rules apply, and ends with a hash of the id. */
    public static KafkaGroupId of(String text) {
        String escaped =
                text.equals(".") || text.equals("..") ? NameEscapes.escape(text, "") : NameEscapes.ofDestination(text);
        if (escaped.length() <= Names.CHARS_MAX) {
            return new KafkaGroupId(text, escaped);
        }
        return new KafkaGroupId(text, escaped.substring(0, KEPT_CHARS) + "_" + hash(text));
    }

    /** Returns whether a name may have started with the prefix until the hash replaced its end. */
    public static boolean mayHaveLostPrefix(String name, String prefix) {
        return name.regionMatches(0, prefix, 0, KEPT_CHARS)
                && SHORTENED.matcher(name).matches();
    }

    private static String hash(String text) {
        byte[] digest = Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().withUpperCase().formatHex(digest, 0, HASH_BYTES);
    }

    public boolean isName() {
        return text.equals(name);
    }

    /** Returns whether another id may have the same name. */
    public boolean isAmbiguous() {
        return ESCAPE.matcher(name).find();
    }
}
