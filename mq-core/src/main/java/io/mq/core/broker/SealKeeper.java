package io.mq.core.broker;

import io.mq.core.command.AddTopicKeyCommand;
import io.mq.core.command.Levels;
import io.mq.core.command.PaddingCommand;
import io.mq.core.command.UseMasterKeyCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.journal.RaftLog;
import io.mq.core.message.TopicKey;
import io.mq.core.seal.Keyring;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * Has the shards that this node leads seal what they are sent, under the node's master key, once all nodes that keep a replica
 * have that key. Keys of topics that another master key has wrapped are wrapped anew.
 */
final class SealKeeper {

    private static final Logger LOG = System.getLogger(SealKeeper.class.getName());

    /** Keys wrapped anew at a time: they share the log with messages. */
    private static final int KEYS_MAX = 100;

    private final Shards shards;
    private final Keyring keyring;
    private final LongPredicate isKnownToAll;
    private final SegmentSealer segments;

    /** @param isKnownToAll whether every node that keeps a replica is there and has a master key */
    SealKeeper(Shards shards, Keyring keyring, BatchSealer keys, LongPredicate isKnownToAll) {
        this.shards = shards;
        this.keyring = keyring;
        this.isKnownToAll = isKnownToAll;
        this.segments = new SegmentSealer(shards, keyring, keys);
    }

    /** The master key for what is new. Once any shard has gone on to a spare key, all follow and none goes back. */
    Optional<Long> wantedKey() {
        return keyring.succession().stream()
                .filter(id -> shards.all().stream().anyMatch(shard -> uses(shard, id)))
                .reduce((earlier, later) -> later)
                .or(keyring::masterKeyId);
    }

    private static boolean uses(Shard shard, long masterKeyId) {
        return shard.state().keys().masterKeyId().equals(Optional.of(masterKeyId));
    }

    boolean isKnownToAll(long masterKeyId) {
        return isKnownToAll.test(masterKeyId);
    }

    /** Whether no shard needs another master key than the wanted one any more. */
    boolean isSettled() {
        long wanted = wantedKey().orElseThrow();
        return shards.all().stream().allMatch(shard -> uses(shard, wanted)) && status().formerKeys() == 0;
    }

    /** Looks whether something is to be done; to be called again and again, by one thread at a time. */
    void step() {
        Optional<Long> wanted = wantedKey();
        if (wanted.isEmpty()) {
            return;
        }
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading() && shard.state().featureLevel() >= Levels.SECURITY) {
                keep(shard, wanted.get());
            }
        }
    }

    /**
     * Encrypts about so many bytes of what was stored before; to be called by one thread at a time.
     *
     * @param isStopping whether it is to end soon
     */
    void sealStored(long bytesMax, BooleanSupplier isStopping) throws IOException {
        if (keyring.masterKeyId().isPresent()) {
            segments.advance(bytesMax, isStopping);
        }
    }

    private void keep(Shard shard, long masterKeyId) {
        if (!uses(shard, masterKeyId)) {
            if (isKnownToAll.test(masterKeyId)) {
                boolean hasPlain = shard.state().keys().masterKeyId().isEmpty()
                        && !shards.catalog().state().isNew();
                CompletableFuture<Long> used = use(shard, masterKeyId);
                logged(shard, hasPlain ? used.thenCompose(before -> fillLogFile(shard)) : used);
            }
            return;
        }
        // A shredded topic's key must never come under the new master key, and this shard may not have dropped it yet.
        // The catalog has the deletion before it has that master key.
        if (!uses(shards.catalog(), masterKeyId)) {
            return;
        }
        shard.state().keys().all().stream()
                .filter(key -> key.masterKeyId() != masterKeyId)
                .filter(key ->
                        shards.catalog().state().catalog().find(key.topicId()).isPresent())
                .limit(KEYS_MAX)
                .forEach(key -> logged(shard, wrapAnew(shard, key, masterKeyId)));
    }

    static CompletableFuture<Long> use(Shard shard, long masterKeyId) {
        return shard.journal().submit(new UseMasterKeyCommand(masterKeyId)).thenApply(before -> {
            LOG.log(
                    Level.INFO,
                    "Shard {0} encrypts what it stores from now on, under master key {1}",
                    shard.number(),
                    Keyring.name(masterKeyId));
            return before;
        });
    }

    /**
     * Fills the replicated log's file that has the last messages in plain text, so that the next checkpoint has it deleted. Where
     * this leader fails meanwhile, the next one begins another file anyway.
     */
    private static CompletableFuture<Boolean> fillLogFile(Shard shard) {
        CompletableFuture<Boolean> filled = CompletableFuture.completedFuture(true);
        // One after the other, as entries of their own: a file ends between two entries.
        for (int bytes = 0; bytes <= RaftLog.FILE_BYTES_MAX; bytes += PaddingCommand.BYTES) {
            filled = filled.thenCompose(before -> shard.journal().submit(new PaddingCommand()));
        }
        return filled;
    }

    private CompletableFuture<Boolean> wrapAnew(Shard shard, TopicKey key, long masterKeyId) {
        return shard.journal().submit(new AddTopicKeyCommand(keyring.wrapAnew(key, masterKeyId)));
    }

    private static void logged(Shard shard, CompletableFuture<?> change) {
        var unused = change.exceptionally(e -> {
            LOG.log(Level.DEBUG, "Encryption of shard {0} is seen to later: {1}", shard.number(), e.toString());
            return null;
        });
    }

    /**
     * Refuses to store the very first thing while encryption is about to begin: a cluster whose nodes had the master key from
     * the start has nothing in plain text.
     */
    void requireNotAwaited() {
        if (isAwaited()) {
            throw BrokerException.notLeading(notYet(keyring.masterKeyId().orElseThrow()) + "; ask again");
        }
    }

    private boolean isAwaited() {
        return keyring.masterKeyId().isPresent()
                && shards.catalog().state().isNew()
                && shards.all().stream()
                        .anyMatch(shard -> shard.state().keys().masterKeyId().isEmpty());
    }

    private static String notYet(long masterKeyId) {
        return "messages are not encrypted yet: each node of the cluster has to be there with master key "
                + Keyring.name(masterKeyId);
    }

    /** Any thread may ask. */
    EncryptionStatus status() {
        Set<String> problems = new LinkedHashSet<>();
        boolean isComplete = true;
        boolean isReadable = true;
        long formerKeys = 0;
        for (Shard shard : shards.all()) {
            Optional<Long> used = shard.state().keys().masterKeyId();
            if (used.isEmpty()) {
                isComplete = false;
                keyring.masterKeyId().ifPresent(wanted -> problems.add(notYet(wanted)));
            } else if (!keyring.masterKeyIds().contains(used.get())) {
                isReadable = false;
                problems.add(Keyring.missing(used.get()).getMessage());
            }
            formerKeys += shard.state().keys().all().stream()
                    .filter(key -> key.masterKeyId() != used.orElse(key.masterKeyId()))
                    .count();
        }
        return new EncryptionStatus(
                isComplete, isAwaited(), isReadable, segments.plainBytes(), formerKeys, List.copyOf(problems));
    }

    /**
     * Begins at once, on a node that has no others and has not begun to serve.
     *
     * @throws StartupException where that cannot be journaled: messages would be stored as they are
     */
    void begin(LevelKeeper levels) {
        Shard shard = shards.catalog();
        Optional<Long> wanted = wantedKey();
        if (wanted.isEmpty() || shard.state().keys().masterKeyId().equals(wanted)) {
            return;
        }
        try {
            if (!shard.hasLevel(Levels.SECURITY)) {
                levels.raise().join();
            }
            use(shard, wanted.get()).join();
        } catch (CompletionException e) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "encryption cannot begin: " + Failures.cause(e).getMessage(),
                    e);
        }
    }
}
