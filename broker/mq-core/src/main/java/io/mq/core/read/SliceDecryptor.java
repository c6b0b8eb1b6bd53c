package io.mq.core.read;

import io.mq.batch.BatchCipher;
import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Decrypts batches that were read from a log, so that the reader gets the bytes that the producer sent.
 *
 * <p>Thread-safe.
 */
public final class SliceDecryptor {

    private final LongFunction<BatchCipher> ciphers;

    /** @param ciphers returns the cipher for a key id, or throws a {@link BrokerException} */
    public SliceDecryptor(LongFunction<BatchCipher> ciphers) {
        this.ciphers = ciphers;
    }

    /**
     * Returns a slice with all encrypted batches decrypted. Decryption changes the batch sizes, so compute file
     * positions from the original slice.
     *
     * @param log the log that the slice was read from
     * @param buffers supplies an empty heap buffer of a given size; not called if no batch is encrypted
     * @throws CorruptFileException if a batch fails authentication
     * @throws BrokerException if the key is not available
     */
    LogSlice decrypt(PartitionId partition, SegmentLog log, LogSlice slice, IntFunction<ByteBuffer> buffers)
            throws CorruptFileException {
        int size = 0;
        boolean isEncrypted = false;
        for (RecordBatch batch : slice.batches()) {
            size += EncryptedBatch.decryptedSize(batch);
            isEncrypted |= batch.isEncrypted();
        }
        if (!isEncrypted) {
            return slice;
        }
        ByteBuffer bytes = buffers.apply(size);
        List<RecordBatch> decrypted = new ArrayList<>(slice.batches().size());
        int bytesBefore = 0;
        for (RecordBatch batch : slice.batches()) {
            try {
                decrypted.add(decrypt(partition, batch, bytes));
            } catch (GeneralSecurityException e) {
                throw log.damaged(
                        slice,
                        bytesBefore,
                        "the encrypted batch at offset %d was modified or misplaced: %s"
                                .formatted(batch.baseOffset(), e.getMessage()));
            }
            bytesBefore += batch.sizeInBytes();
        }
        return slice.withDecrypted(decrypted, bytes.flip());
    }

    private RecordBatch decrypt(PartitionId partition, RecordBatch batch, ByteBuffer target)
            throws GeneralSecurityException {
        if (batch.isEncrypted()) {
            BatchCipher cipher = ciphers.apply(EncryptedBatch.keyId(batch));
            return EncryptedBatch.decrypt(batch, partition.topicId(), partition.partition(), cipher, target);
        }
        int at = target.position();
        target.put(batch.bytes());
        return RecordBatch.wrap(target.slice(at, batch.sizeInBytes()));
    }
}
