package io.mq.core.broker.encryption;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.PlainSegmentRewrite;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.SegmentGoneException;
import io.mq.core.task.BackgroundTask;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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

    /** The leader creates a key when its own encryption reaches the topic, and a large backup takes hours. */
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private record Target(Shard shard, Topic topic, PartitionId id, SegmentLog log) {
        /** Returns false if the topic has been deleted, or a Raft snapshot has replaced the log. */
        boolean isCurrent() {
            return shard.state().logs().find(id).equals(Optional.of(log));
        }

        @Override
        public String toString() {
            return "topic '%s', partition %s".formatted(topic.name(), id.name());
        }
    }

    private final Shards shards;
    private final Keyring keyring;
    private final BatchEncryptor keys;

    private final BackgroundTask task;

    private volatile long plainBytes = UNKNOWN;

    /** The index of the last log that was examined for an upload. */
    private int turn;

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

    /**
     * Encrypts whole segments until about {@code bytesMax} bytes have been processed. The segments that await their
     * upload come first, and one of them is encrypted even without a budget, because the disk would otherwise fill up.
     */
    void advance(long bytesMax, BooleanSupplier isStopping) {
        List<Target> targets = targets();
        long done = encryptForUpload(targets, Math.max(1, bytesMax), isStopping);
        if (bytesMax > 0) {
            encryptOldest(targets, bytesMax - done, isStopping);
        }
        task.endRun();
    }

    private List<Target> targets() {
        List<Target> targets = new ArrayList<>();
        for (Shard shard : shards.all()) {
            if (shard.data().isFrozen()) {
                continue;
            }
            if (shard.state().keys().masterKeyId().isPresent()) {
                for (Topic topic : shard.state().catalog().topics()) {
                    topic.logs()
                            .forEach(id -> shard.state()
                                    .logs()
                                    .find(id)
                                    .ifPresent(log -> targets.add(new Target(shard, topic, id, log))));
                }
            }
        }
        return targets;
    }

    /** The logs take turns, so that one long backlog does not stop the uploads of the others. */
    private long encryptForUpload(List<Target> targets, long bytesMax, BooleanSupplier isStopping) {
        long done = 0;
        for (int i = 0; i < targets.size() && done < bytesMax; i++) {
            turn = (turn + 1) % targets.size();
            Target target = targets.get(turn);
            Optional<LogTier.Pending> awaited = findAwaitingUpload(target);
            if (awaited.isEmpty()) {
                continue;
            }
            if (PlainSegmentRewrite.isCheckpointed(target.log, awaited.get().baseOffset())) {
                done += tryEncrypt(target, awaited.get().baseOffset(), isStopping);
            } else {
                target.shard.data().checkpointer().requestCheckpoint();
            }
        }
        return done;
    }

    private static Optional<LogTier.Pending> findAwaitingUpload(Target target) {
        if (!target.isCurrent()
                || target.id.isSide()
                || target.topic.config().localRetention().isEmpty()) {
            return Optional.empty();
        }
        LogTier tier = target.log.tier();
        return tier.pending().stream().filter(tier::isPlain).findFirst();
    }

    private void encryptOldest(List<Target> targets, long bytesMax, BooleanSupplier isStopping) {
        long budget = bytesMax;
        long plain = 0;
        for (Target target : targets) {
            if (!target.isCurrent()) {
                continue;
            }
            long bytes = PlainSegmentRewrite.plainBytes(target.log);
            if (bytes > 0 && budget > 0) {
                long before = bytes;
                budget -= tryEncrypt(target, 0, isStopping);
                bytes = PlainSegmentRewrite.plainBytes(target.log);
                if (bytes == before) {
                    task.skipped(target.toString(), bytes, WAIT_MAX, whySkipped(target));
                }
            }
            plain += bytes;
        }
        plainBytes = plain;
    }

    private static String whySkipped(Target target) {
        boolean lacksKey =
                target.shard.state().keys().ofTopic(target.topic.id()).isEmpty();
        return lacksKey && !target.shard.data().checkpointer().hasOpenSnapshots()
                ? "the shard's leader has not created the topic's key; publish a message to this partition"
                : "its files are in use by snapshots, or damaged; raise mq.snapshot.interval or mq.snapshot.bytes-per-second, and resolve any reported damage";
    }

    /** A failure must not stop the other logs. A damaged segment fails only once, and then awaits its repair. */
    private long tryEncrypt(Target target, long fromInclusive, BooleanSupplier isStopping) {
        // A file cannot be replaced while a snapshot is open, so a rewrite would be wasted.
        if (isStopping.getAsBoolean() || target.shard.data().checkpointer().hasOpenSnapshots()) {
            return 0;
        }
        AtomicLong bytes = new AtomicLong();
        task.attempt(target.toString(), () -> bytes.set(encrypt(target, fromInclusive, isStopping)));
        return bytes.get();
    }

    /** Encrypts the oldest plaintext segment from an offset on, and returns the number of bytes processed. */
    private long encrypt(Target target, long fromInclusive, BooleanSupplier isStopping) throws IOException {
        Shard shard = target.shard;
        PartitionId partition = target.id;
        Optional<TopicKey> key = keys.keyOf(shard, partition.topicId());
        if (key.isEmpty()) {
            return 0;
        }
        LogEncryption encryption = new LogEncryption(keyring, shard.state().keys(), partition);
        Optional<PlainSegmentRewrite> begun = PlainSegmentRewrite.ofOldestPlain(
                target.log, fromInclusive, batch -> encryption.encrypt(batch, key.get()));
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
