package io.mq.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;

/**
 * Encrypts and decrypts batches for encryption at rest. The records and the producer's checksum are encrypted. The
 * header stays readable, and its {@code records_crc} is replaced by a checksum of the ciphertext. Code that stores,
 * copies or verifies batches therefore needs no key, and treats an encrypted batch like any other.
 *
 * <table>
 * <caption>The records region of an encrypted batch</caption>
 * <tr><th>position</th><th>bytes</th><th>content</th></tr>
 * <tr><td>0</td><td>8</td><td>the key id, little-endian</td></tr>
 * <tr><td>8</td><td>the rest</td><td>the producer's records_crc (4 bytes) and the original records region, encrypted by
 * {@link BatchCipher}</td></tr>
 * </table>
 *
 * <p>These values are authenticated with the records, so they cannot be changed undetected: the topic id (4 bytes), the
 * partition (4), the key id (8), magic (4), and the header bytes from count to base_sequence. The offset and the append
 * time are not authenticated, because they are set after encryption.
 */
public final class EncryptedBatch {

    private static final int KEY_ID_BYTES = 8;
    private static final int CRC_BYTES = 4;

    /** The number of bytes that encryption adds to a batch. */
    public static final int OVERHEAD_BYTES = KEY_ID_BYTES + CRC_BYTES + BatchCipher.OVERHEAD_BYTES;

    private static final int CIPHERTEXT_AT = RecordBatch.HEADER_BYTES + KEY_ID_BYTES;

    /**
     * The position in an unencrypted batch at which the cipher's input starts, four bytes before the records. The
     * cipher needs the producer's checksum and the records in one contiguous range. So {@code encrypt} temporarily
     * writes the checksum into these four bytes, which normally hold the length of the records.
     */
    private static final int PLAINTEXT_AT = RecordBatch.HEADER_BYTES - CRC_BYTES;

    private static final int AUTHENTICATED_FIELDS_AT = RecordBatch.COUNT_AT;
    private static final int AUTHENTICATED_FIELDS_BYTES =
            RecordBatch.BASE_SEQUENCE_AT + Integer.BYTES - AUTHENTICATED_FIELDS_AT;
    private static final int CONTEXT_BYTES = 4 + 4 + KEY_ID_BYTES + 4 + AUTHENTICATED_FIELDS_BYTES;

    private EncryptedBatch() {}

    /**
     * Returns an encrypted copy of a producer's batch. The batch must be on the heap and must not have an offset yet.
     * This method modifies the batch temporarily, and restores it before returning.
     */
    public static RecordBatch encrypt(RecordBatch batch, int topicId, int partition, long keyId, BatchCipher cipher) {
        ByteBuffer plain = batch.bytes();
        int size = batch.sizeInBytes();
        ByteBuffer encrypted = ByteBuffer.allocate(size + OVERHEAD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        encrypted
                .put(0, plain, 0, RecordBatch.HEADER_BYTES)
                .putInt(RecordBatch.ATTRIBUTES_AT, plain.getInt(RecordBatch.ATTRIBUTES_AT) | RecordBatch.ENCRYPTED)
                .putLong(RecordBatch.HEADER_BYTES, keyId);
        RecordBatch.putLengths(encrypted);

        int savedLengthField = plain.getInt(PLAINTEXT_AT);
        plain.putInt(PLAINTEXT_AT, plain.getInt(RecordBatch.RECORDS_CRC_AT));
        cipher.encrypt(
                context(encrypted, topicId, partition),
                plain.array(),
                plain.arrayOffset() + PLAINTEXT_AT,
                size - PLAINTEXT_AT,
                encrypted.array(),
                CIPHERTEXT_AT);
        plain.putInt(PLAINTEXT_AT, savedLengthField);

        RecordBatch result = RecordBatch.wrap(encrypted);
        result.putRecordsCrc();
        return result;
    }

    private static byte[] context(ByteBuffer encrypted, int topicId, int partition) {
        ByteBuffer context = ByteBuffer.allocate(CONTEXT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        context.putInt(topicId)
                .putInt(partition)
                .putLong(encrypted.getLong(RecordBatch.HEADER_BYTES))
                .putInt(encrypted.getInt(RecordBatch.MAGIC_AT))
                .put(context.position(), encrypted, AUTHENTICATED_FIELDS_AT, AUTHENTICATED_FIELDS_BYTES);
        return context.array();
    }

    /** Returns the id of the key with which the batch was encrypted. */
    public static long keyId(RecordBatch batch) {
        return batch.bytes().getLong(RecordBatch.HEADER_BYTES);
    }

    /** Returns the size of the batch after decryption, or its current size if it is not encrypted. */
    public static int decryptedSize(RecordBatch batch) {
        return batch.isEncrypted() ? batch.sizeInBytes() - OVERHEAD_BYTES : batch.sizeInBytes();
    }

    /**
     * Decrypts a batch into {@code target}. The result is the producer's original batch, with the offset and times
     * that were set after encryption.
     *
     * @param batch an encrypted batch on the heap, which is not modified
     * @param target a heap buffer with at least {@link #decryptedSize} bytes remaining. Its position advances past the
     *     decrypted batch.
     * @throws GeneralSecurityException if the batch was encrypted with another key or for another partition, or was
     *     modified
     */
    public static RecordBatch decrypt(
            RecordBatch batch, int topicId, int partition, BatchCipher cipher, ByteBuffer target)
            throws GeneralSecurityException {
        ByteBuffer encrypted = batch.bytes();
        int size = decryptedSize(batch);
        if (size < RecordBatch.HEADER_BYTES) {
            throw new GeneralSecurityException("%d bytes are not a valid encrypted batch".formatted(encrypted.limit()));
        }
        ByteBuffer plain = target.slice(target.position(), size).order(ByteOrder.LITTLE_ENDIAN);
        plain.put(0, encrypted, 0, RecordBatch.HEADER_BYTES);
        cipher.decrypt(
                context(encrypted, topicId, partition),
                encrypted.array(),
                encrypted.arrayOffset() + CIPHERTEXT_AT,
                encrypted.limit() - CIPHERTEXT_AT,
                plain.array(),
                plain.arrayOffset() + PLAINTEXT_AT);
        plain.putInt(RecordBatch.RECORDS_CRC_AT, plain.getInt(PLAINTEXT_AT))
                .putInt(
                        RecordBatch.ATTRIBUTES_AT,
                        encrypted.getInt(RecordBatch.ATTRIBUTES_AT) & ~RecordBatch.ENCRYPTED);
        RecordBatch.putLengths(plain);
        target.position(target.position() + size);
        RecordBatch result = RecordBatch.wrap(plain);
        result.putHeaderCrc();
        return result;
    }
}
