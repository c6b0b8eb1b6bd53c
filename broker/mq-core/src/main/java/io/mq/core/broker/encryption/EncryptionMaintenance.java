package io.mq.core.broker.encryption;

import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.PaddingCommand;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.command.schedule.EncryptScheduleCommand;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.journal.RaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.schedule.StoredSchedule;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Enables encryption and rotates master keys in the shards that this node leads. A shard starts to use a master key
 * only when every node with a replica has that key. After a rotation, this class rewraps the topic keys, which means
 * that it encrypts them with the new master key.
 */
public final class EncryptionMaintenance {

    private static final Logger LOG = System.getLogger(EncryptionMaintenance.class.getName());

    /**
     * The maximum number of topic keys that one maintenance run rewraps in a shard. Each rewrap is a journal command,
     * so too many at once would delay publishes.
     */
    private static final int KEYS_MAX = 100;

    /** The maximum number of prepared transactions that are encrypted at a time, for the same reason. */
    private static final int TRANSACTIONS_MAX = 16;

    /** The size of the schedules that one run encrypts, for the same reason. */
    private static final int SCHEDULE_BYTES_MAX = 1 << 20;

    /** Longer than the rolling restart that gives every node a new master key. */
    private static final Duration ROTATION_WAIT_MAX = Duration.ofHours(1);

    private final Shards shards;
    private final Keyring keyring;
    private final LongPredicate isKnownToAll;
    private final SegmentEncryptor segments;
    private final BatchEncryptor batches;
    private final BackgroundTask task;

    /** The encryption of prepared transactions or schedules that is in progress. Used only by {@link #step}. */
    private CompletableFuture<Void> encrypting = CompletableFuture.completedFuture(null);

    /** @param isKnownToAll tests whether every node with a replica is reachable and has the given master key */
    public EncryptionMaintenance(Shards shards, Keyring keyring, BatchEncryptor keys, LongPredicate isKnownToAll) {
        this.shards = shards;
        this.keyring = keyring;
        this.isKnownToAll = isKnownToAll;
        this.batches = keys;
        this.task = shards.tasks().add("encryption cannot be enabled, or its keys cannot be rotated");
        this.segments = new SegmentEncryptor(shards, keyring, keys);
    }

    /**
     * Returns the id of the master key that all shards should use. This is normally the configured master key. However,
     * shredding a topic switches the catalog shard to a spare master key, and the other shards must follow. So if any
     * shard uses a spare key, the result is the latest spare key in use.
     */
    public Optional<Long> targetMasterKey() {
        return keyring.rotationOrder().stream()
                .filter(id -> shards.all().stream().anyMatch(shard -> uses(shard, id)))
                .reduce((earlier, later) -> later)
                .or(keyring::masterKeyId);
    }

    private static boolean uses(Shard shard, long masterKeyId) {
        return shard.state().keys().masterKeyId().equals(Optional.of(masterKeyId));
    }

    public boolean isKnownToAll(long masterKeyId) {
        return isKnownToAll.test(masterKeyId);
    }

    /**
     * Returns whether key rotation is complete: all shards use the target master key, and all topic keys are wrapped by
     * it.
     */
    public boolean isRotationComplete() {
        long wanted = targetMasterKey().orElseThrow();
        return shards.all().stream().allMatch(shard -> uses(shard, wanted)) && status().formerKeys() == 0;
    }

    /**
     * Enables encryption or continues a key rotation where needed. Must be called periodically, by one thread at a
     * time.
     */
    public void step() {
        Optional<Long> wanted = targetMasterKey();
        if (wanted.isEmpty()) {
            return;
        }
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading()) {
                task.attempt("shard " + shard.number(), () -> {
                    maintainKeys(shard, wanted.get());
                    encryptPrepared(shard);
                    encryptSchedules(shard);
                });
            }
            // Followers report this too, because the leader may be the node that lacks the key.
            if (shard.state().keys().masterKeyId().isPresent() && !uses(shard, wanted.get())) {
                task.skipped(
                        "shard " + shard.number(),
                        wanted.get(),
                        ROTATION_WAIT_MAX,
                        "it does not use master key %s yet; start every node with the same keys in the same order, and remove the nodes that are gone"
                                .formatted(Keyring.name(wanted.get())));
            }
        }
        task.endRun();
    }

    /**
     * Encrypts about {@code bytesMax} bytes of existing plaintext segments. Must not be called concurrently.
     *
     * @param isStopping returns true if the work should stop early
     */
    public void encryptStored(long bytesMax, BooleanSupplier isStopping) {
        if (keyring.masterKeyId().isPresent()) {
            segments.advance(bytesMax, isStopping);
        }
    }

    /** Encrypts the transactions that were prepared before encryption began, because they may stay in doubt for long. */
    private void encryptPrepared(Shard shard) {
        if (encrypting.isDone()) {
            encrypting = CompletableFuture.allOf(plainTransactions(shard)
                    .limit(TRANSACTIONS_MAX)
                    .map(row -> batches.encryptPrepared(shard, row.id()))
                    .toArray(CompletableFuture<?>[]::new));
            task.start("the prepared transactions of shard " + shard.number(), () -> encrypting);
        }
    }

    private void encryptSchedules(Shard shard) {
        if (!encrypting.isDone() || shard.state().schedules().bytesToEncrypt() == 0) {
            return;
        }
        List<CompletableFuture<?>> results = new ArrayList<>();
        long bytes = 0;
        for (StoredSchedule stored : shard.state().schedules().all()) {
            if (stored.declared().plainBytes() > 0 && bytes < SCHEDULE_BYTES_MAX) {
                bytes += stored.declared().heapBytes();
                // Encryption changes its input for a moment, and other threads read the stored template.
                ByteBuffer plain = stored.declared().templateBytes().duplicate();
                RecordBatch copy = RecordBatch.wrap(
                        ByteBuffer.allocate(plain.remaining()).put(plain).flip());
                RecordBatch encrypted =
                        batches.encrypt(shard, new PartitionId(stored.key().topicId(), 0), copy);
                results.add(shard.journal().submit(new EncryptScheduleCommand(stored.key(), encrypted)));
            }
        }
        encrypting = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
        task.start("the repeating schedules", () -> encrypting);
    }

    private static Stream<TransactionRow> plainTransactions(Shard shard) {
        return shard.state().keys().masterKeyId().isEmpty()
                ? Stream.empty()
                : shard.state().transactions().all().stream()
                        .filter(row -> row.parts().plainBytes() > 0);
    }

    private OptionalLong plainBytes() {
        long prepared = shards.all().stream()
                .flatMap(EncryptionMaintenance::plainTransactions)
                .mapToLong(row -> row.parts().plainBytes())
                .sum();
        long schedules = shards.catalog().state().schedules().bytesToEncrypt();
        long texts = shards.all().stream()
                .mapToLong(shard -> shard.state().plainTexts().bytes())
                .sum();
        return segments.plainBytes().stream()
                .map(stored -> stored + prepared + schedules + texts)
                .findAny();
    }

    private void maintainKeys(Shard shard, long masterKeyId) {
        if (!uses(shard, masterKeyId)) {
            if (isKnownToAll.test(masterKeyId)) {
                boolean hasPlain = shard.state().keys().masterKeyId().isEmpty()
                        && !shards.catalog().state().isNew();
                CompletableFuture<Long> used = switchMasterKey(shard, masterKeyId);
                task.start(
                        "the master key of shard " + shard.number(),
                        () -> hasPlain ? used.thenCompose(before -> fillLogFile(shard)) : used);
            }
            return;
        }
        // Do not rewrap topic keys until the catalog shard uses the new master key. This shard may still hold the key
        // of a shredded topic, and rewrapping that key would keep the topic decryptable. The catalog deletes a shredded
        // topic before it switches master keys, so after the switch the filter below skips that topic's key.
        if (!uses(shards.catalog(), masterKeyId)) {
            return;
        }
        shard.state().keys().all().stream()
                .filter(key -> key.masterKeyId() != masterKeyId)
                .filter(key ->
                        shards.catalog().state().catalog().find(key.topicId()).isPresent())
                .limit(KEYS_MAX)
                .forEach(key ->
                        task.start("topic key " + Keyring.name(key.id()), () -> rewrap(shard, key, masterKeyId)));
    }

    public static CompletableFuture<Long> switchMasterKey(Shard shard, long masterKeyId) {
        return shard.journal().submit(new UseMasterKeyCommand(masterKeyId)).thenApply(before -> {
            LOG.log(
                    Level.INFO,
                    "Shard {0} encrypts new messages from now on, under master key {1}",
                    shard.number(),
                    Keyring.name(masterKeyId));
            return before;
        });
    }

    /**
     * Writes padding until the Raft log rolls over to a new file. The current file still contains unencrypted messages,
     * and a checkpoint can delete the file only after the rollover. A leader change during the padding is harmless,
     * because a new leader always starts a new file.
     */
    static CompletableFuture<Boolean> fillLogFile(Shard shard) {
        CompletableFuture<Boolean> filled = CompletableFuture.completedFuture(true);
        // Submit the commands sequentially, so that each gets its own Raft entry. The log rolls over only between
        // entries.
        for (int bytes = 0; bytes <= RaftLog.FILE_BYTES_MAX; bytes += PaddingCommand.BYTES) {
            filled = filled.thenCompose(before -> shard.journal().submit(new PaddingCommand()));
        }
        return filled;
    }

    private CompletableFuture<Boolean> rewrap(Shard shard, TopicKey key, long masterKeyId) {
        return shard.journal().submit(new AddTopicKeyCommand(keyring.rewrap(key, masterKeyId)));
    }

    /**
     * Throws while a new cluster with a master key is still waiting for encryption to become active. Topic creation
     * calls this method, so that such a cluster never stores an unencrypted message.
     */
    public void requireNotPending() {
        if (isPending()) {
            throw BrokerException.notLeading(
                    pendingMessage(keyring.masterKeyId().orElseThrow()) + "; retry");
        }
    }

    /** Returns whether a new cluster still waits for encryption to start. Thread-safe. */
    public boolean isPending() {
        return keyring.masterKeyId().isPresent()
                && shards.catalog().state().isNew()
                && shards.all().stream()
                        .anyMatch(shard -> shard.state().keys().masterKeyId().isEmpty());
    }

    private static String pendingMessage(long masterKeyId) {
        return "messages are not encrypted yet: every node of the cluster must be running with master key "
                + Keyring.name(masterKeyId);
    }

    /** Returns the encryption status. Thread-safe. */
    public EncryptionStatus status() {
        Set<String> problems = new LinkedHashSet<>();
        boolean isComplete = true;
        boolean isReadable = true;
        long formerKeys = 0;
        for (Shard shard : shards.all()) {
            Optional<Long> used = shard.state().keys().masterKeyId();
            if (used.isEmpty()) {
                isComplete = false;
                keyring.masterKeyId().ifPresent(wanted -> problems.add(pendingMessage(wanted)));
            } else if (!keyring.masterKeyIds().contains(used.get())) {
                isReadable = false;
                problems.add(Keyring.missing(used.get()).getMessage());
            }
            formerKeys += shard.state().keys().all().stream()
                    .filter(key -> key.masterKeyId() != used.orElse(key.masterKeyId()))
                    .count();
        }
        return new EncryptionStatus(isComplete, isReadable, this::plainBytes, formerKeys, List.copyOf(problems));
    }

    /**
     * Enables encryption if a master key is configured, and waits for the change to take effect. Called only on a node
     * without a cluster, before the node starts serving.
     *
     * @throws StartupException if the change cannot be journaled, because messages would then be stored unencrypted
     */
    public void enableAtStartup() {
        Shard shard = shards.catalog();
        Optional<Long> wanted = targetMasterKey();
        if (wanted.isEmpty() || shard.state().keys().masterKeyId().equals(wanted)) {
            return;
        }
        try {
            switchMasterKey(shard, wanted.get()).join();
        } catch (CompletionException e) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "cannot enable encryption: " + Failures.cause(e).getMessage(),
                    e);
        }
    }
}
