package io.mq.core.broker.encryption;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicKey;
import io.mq.core.storage.PlainSegmentRewrite;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.SegmentGoneException;
import io.mq.core.task.BackgroundTask;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Encrypts segments that were written before their shard enabled encryption. Each node rewrites its own files, one
 * segment at a time.
 *
 * <p>Confined to one thread, except for {@link #plainBytes}.
 */
final class SegmentEncryptor {

    /** The number of bytes rewritten between two checks for shutdown. */
    private static final int STEP_BYTES = 1 << 20;

    private static final long UNKNOWN = -1;

    private final Shards shards;
    private final Keyring keyring;
    private final BatchEncryptor keys;

    private final BackgroundTask task;

    private volatile long plainBytes = UNKNOWN;

    SegmentEncryptor(Shards shards, Keyring keyring, BatchEncryptor keys) {
        this.shards = shards;
        this.keyring = keyring;
        this.keys = keys;
        this.task = shards.tasks().add("older messages cannot be encrypted");
    }

    /** Returns the number of bytes that are not encrypted yet, or empty before the first scan. Thread-safe. */
    OptionalLong plainBytes() {
        long known = plainBytes;
        return known == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(known);
    }

    /** Encrypts whole segments until about {@code bytesMax} bytes have been processed. */
    void advance(long bytesMax, BooleanSupplier isStopping) {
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
                long bytes = PlainSegmentRewrite.plainBytes(log.get());
                if (bytes > 0 && budget > 0 && isAllowed && !isStopping.getAsBoolean()) {
                    budget -= tryEncrypt(shard, partition, log.get(), isStopping);
                    bytes = PlainSegmentRewrite.plainBytes(log.get());
                }
                plain += bytes;
            }
        }
        plainBytes = plain;
    }

    /** A failure must not stop the other logs. A damaged segment fails only once, and then awaits its repair. */
    private long tryEncrypt(Shard shard, PartitionId partition, SegmentLog log, BooleanSupplier isStopping) {
        String topic = shard.state()
                .catalog()
                .find(partition.topicId())
                .map(Topic::name)
                .orElse("");
        AtomicLong bytes = new AtomicLong();
        task.attempt(
                "topic '%s', partition %s".formatted(topic, partition.name()),
                () -> bytes.set(encrypt(shard, partition, log, isStopping)));
        return bytes.get();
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
        LogEncryption encryption = new LogEncryption(keyring, shard.state().keys(), partition);
        Optional<PlainSegmentRewrite> begun =
                PlainSegmentRewrite.ofOldestPlain(log, batch -> encryption.encrypt(batch, key.get()));
        if (begun.isEmpty()) {
            return 0;
        }
        try (PlainSegmentRewrite rewrite = begun.get()) {
            // Finish the whole segment even if that exceeds the byte budget, because a partial rewrite is discarded.
            while (!isStopping.getAsBoolean()) {
                if (rewrite.advance(STEP_BYTES)) {
                    shard.data().checkpointer().tryReplace(rewrite.output());
                    break;
                }
            }
            return rewrite.bytes();
        } catch (SegmentGoneException e) {
            // Compaction has replaced the segment. The next run encrypts its successor.
            return 0;
        }
    }
}
