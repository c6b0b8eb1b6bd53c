package io.mq.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.BatchCipher;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.OptionalLong;

/**
 * The stored form of a consumer's text in an encrypted shard: a failure reason, or the metadata of an offset. It is a
 * string itself, so commands, checkpoints and the state machine handle it like a plain text, and need no key.
 *
 * <p>The string is {@link #PREFIX}, followed by these bytes in Base64 without padding:
 *
 * <pre>
 * 8 bytes   the id of the topic key
 * the rest  the text in UTF-8, encrypted by {@link BatchCipher}, which also authenticates the group and the partition
 * </pre>
 *
 * A plain text may have this form by intent, so a reader returns a text that does not decrypt as it is.
 */
public final class EncryptedText {

    private static final String PREFIX = "\u0001mq:";
    private static final int OVERHEAD_BYTES = Long.BYTES + BatchCipher.OVERHEAD_BYTES;

    /** The Base64 characters that contain the key id. */
    private static final int KEY_ID_CHARS = 12;

    private EncryptedText() {}

    public static String encrypt(String text, String group, PartitionId partition, long keyId, BatchCipher cipher) {
        byte[] plain = text.getBytes(UTF_8);
        byte[] stored = new byte[OVERHEAD_BYTES + plain.length];
        ByteBuffer.wrap(stored).putLong(keyId);
        cipher.encrypt(context(group, partition), plain, 0, plain.length, stored, Long.BYTES);
        return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(stored);
    }

    /** Decrypts a text that has a {@link #keyId}. */
    public static String decrypt(String text, String group, PartitionId partition, BatchCipher cipher) {
        try {
            byte[] stored = Base64.getDecoder().decode(text.substring(PREFIX.length()));
            byte[] plain = new byte[Math.max(0, stored.length - OVERHEAD_BYTES)];
            cipher.decrypt(context(group, partition), stored, Long.BYTES, stored.length - Long.BYTES, plain, 0);
            return new String(plain, UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return text;
        }
    }

    private static byte[] context(String group, PartitionId partition) {
        return ("mq text " + partition.topicId() + " " + partition.partition() + " " + group).getBytes(UTF_8);
    }

    /** Returns the id of the key that encrypts a stored text, or empty for a plain text. */
    public static OptionalLong keyId(String text) {
        if (!text.startsWith(PREFIX) || encryptedBytes(text) <= 0) {
            return OptionalLong.empty();
        }
        try {
            String start = text.substring(PREFIX.length(), PREFIX.length() + KEY_ID_CHARS);
            byte[] bytes = Base64.getDecoder().decode(start);
            return bytes.length < Long.BYTES
                    ? OptionalLong.empty()
                    : OptionalLong.of(ByteBuffer.wrap(bytes).getLong());
        } catch (IllegalArgumentException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether a stored text is readable without a key. The empty text is never encrypted, and is not. */
    public static boolean isPlain(String text) {
        return !text.isEmpty() && keyId(text).isEmpty();
    }

    /** Returns how much longer a stored text is than its content in UTF-8, or 0 for a plain text. */
    public static int overheadChars(String text) {
        return keyId(text).isEmpty() ? 0 : text.length() - encryptedBytes(text);
    }

    private static int encryptedBytes(String text) {
        return (text.length() - PREFIX.length()) * 3 / 4 - OVERHEAD_BYTES;
    }
}
