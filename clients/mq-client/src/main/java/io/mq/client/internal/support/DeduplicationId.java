package io.mq.client.internal.support;

import io.mq.client.MqException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** A message's deduplication id. */
public record DeduplicationId(String text) {
    private static final int CHARS_MAX = 256;

    /** The heap size of this record, its string and its list entry, without the characters. */
    private static final int OVERHEAD_BYTES = 72;

    public DeduplicationId {
        if (text.isEmpty() || lengthOf(text) > CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the deduplication id has %d characters, expected 1 to %d".formatted(lengthOf(text), CHARS_MAX));
        }
    }

    /** Returns whether the broker has refused a request because the memory share that holds the ids is full. */
    public static boolean isMemoryFull(MqException refusal) {
        return refusal.reason().equals(Reasons.LIMIT_REACHED)
                && "metadata".equals(refusal.metadata().get("limit"));
    }

    /** Returns the partition that the broker would choose for a message with this id and no key. */
    public int partition(int partitions) {
        return Math.floorMod(ByteBuffer.wrap(hash(text)).getLong(), partitions);
    }

    public int heapBytes() {
        return OVERHEAD_BYTES + 2 * text.length();
    }

    private static int lengthOf(String text) {
        return text.codePointCount(0, text.length());
    }

    private static byte[] hash(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
