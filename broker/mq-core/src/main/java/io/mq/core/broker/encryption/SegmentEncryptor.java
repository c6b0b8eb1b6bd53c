package io.mq.core.broker.encryption;

import io.mq.batch.BatchCipher;
import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicKey;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;

/**
 * Encrypts segments that were written before their shard enabled encryption. Each node rewrites its own files, one
 * segment at a time.
 *
 * <p>Confined to one thread, except for {@link #plainBytes}.
 */
final class SegmentEncryptor {

    private static final Logger LOG = System.getLogger(SegmentEncryptor.class.getName());

    /** The number of bytes rewritten between two checks for shutdown. */
    private static final int STEP_BYTES = 1 << 20;

    private static final long UNKNOWN = -1;

    private final Shards shards;
    private final Keyring keyring;
    private final BatchEncryptor keys;

    /** Logs with a corrupt segment. They are skipped, so that the file stays unchanged for an operator to repair. */
    private final Set<SegmentLog> damaged = Collections.newSetFromMap(new WeakHashMap<>());

    private volatile long plainBytes = UNKNOWN;

    SegmentEncryptor(Shards shards, Keyring keyring, BatchEncryptor keys) {
        this.shards = shards;
        this.keyring = keyring;
        this.keys = keys;
    }

    /** Returns the number of bytes that are not encrypted yet, or empty before the first scan. Thread-safe. */
    OptionalLong plainBytes() {
        long known = plainBytes;
        return known == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(known);
    }

    /** Encrypts whole segments until about {@code bytesMax} bytes have been processed. */
    void advance(long bytesMax, BooleanSupplier isStopping) throws IOException {
        long budget = bytesMax;
        long plain = 0;
        for (Shard shard : shards.all()) {
            if (shard.state().keys().masterKeyId().isEmpty()) {
                continue;
            }
            // A file cannot be replaced while a snapshot is open, so a rewrite would be wasted.
            boolean isAllowed = !shard.data().checkpointer().hasOpenSnapshots();
            for (PartitionId partition : partitions(shard)) {
                Optional<SegmentLog> log = shard.state().logs().find(partition);
                if (log.isEmpty()) {
                    continue;
                }
                try {
                    long bytes = SegmentRewrite.plainBytes(log.get());
                    boolean isDue = bytes > 0 && budget > 0 && !damaged.contains(log.get());
                    if (isDue && isAllowed && !isStopping.getAsBoolean()) {
                        budget -= encrypt(shard, partition, log.get(), isStopping);
                        bytes = SegmentRewrite.plainBytes(log.get());
                    }
                    plain += bytes;
                } catch (NoSuchFileException e) {
                    LOG.log(
                            Level.DEBUG,
                            "Retention deleted a segment while it was being encrypted: {0}",
                            e.getMessage());
                } catch (CorruptFileException e) {
                    if (damaged.add(log.get())) {
                        LOG.log(Level.WARNING, "Cannot encrypt a damaged segment: {0}", e.getMessage());
                    }
                }
            }
        }
        plainBytes = plain;
    }

    private static List<PartitionId> partitions(Shard shard) {
        return shard.state().catalog().topics().stream().flatMap(Topic::logs).toList();
    }

    /** Encrypts the log's oldest plaintext segment, and returns the number of bytes processed. */
    private long encrypt(Shard shard, PartitionId partition, SegmentLog log, BooleanSupplier isStopping)
            throws IOException {
        Optional<TopicKey> key = keys.keyOf(shard, partition.topicId());
        if (key.isEmpty()) {
            return 0;
        }
        BatchCipher cipher = keyring.cipher(key.get());
        Optional<SegmentRewrite> begun = SegmentRewrite.ofOldestPlain(
                log, batch -> encrypted(batch, partition, key.get().id(), cipher));
        if (begun.isEmpty()) {
            return 0;
        }
        try (SegmentRewrite rewrite = begun.get()) {
            // Finish the whole segment even if that exceeds the byte budget, because a partial rewrite is discarded.
            while (!isStopping.getAsBoolean()) {
                if (rewrite.advance(STEP_BYTES)) {
                    shard.data().checkpointer().replaceUnlessInSnapshot(rewrite);
                    break;
                }
            }
            return rewrite.bytes();
        }
    }

    /** Encrypts a batch and verifies the result by decrypting it, because the encrypted batch will be the only copy. */
    private static RecordBatch encrypted(RecordBatch batch, PartitionId partition, long keyId, BatchCipher cipher) {
        if (batch.isEncrypted()) {
            return batch;
        }
        RecordBatch encrypted =
                EncryptedBatch.encrypt(batch, partition.topicId(), partition.partition(), keyId, cipher);
        encrypted.stamp(batch.baseOffset(), batch.leaderEpoch());
        try {
            RecordBatch decrypted = EncryptedBatch.decrypt(
                    encrypted,
                    partition.topicId(),
                    partition.partition(),
                    cipher,
                    ByteBuffer.allocate(batch.sizeInBytes()));
            if (decrypted.bytes().equals(batch.bytes())) {
                return encrypted;
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a newly encrypted batch cannot be decrypted", e);
        }
        throw new IllegalStateException("a newly encrypted batch differs from the original after decryption");
    }
}
