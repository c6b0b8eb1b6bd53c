package io.mq.core.broker.topic;

import io.mq.core.broker.encryption.EncryptionMaintenance;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.FeatureLevels;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Names;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.topic.Catalog;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a topic with its dead-letter topics, and makes all remaining copies of them unreadable (crypto-shredding).
 *
 * <p>A topic's messages are encrypted with a topic key, which is in turn encrypted with the master key. Deleting the
 * topic is not enough, because logs, checkpoints and backups still contain the encrypted topic key. So the cluster also
 * switches to a spare master key. Once the operator destroys the older master keys, nobody can decrypt the topic key.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Shredder {

    private static final Executor POLL_DELAY =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    /**
     * How many times a shred request checks whether the key rotation has finished. At 100 ms per check, the request
     * waits up to ten seconds. That is enough to rewrap a thousand topic keys, and is shorter than client timeouts.
     */
    private static final int POLLS_MAX = 100;

    private final Shards shards;
    private final Topics topics;
    private final EncryptionMaintenance encryption;
    private final Keyring keyring;

    public Shredder(Shards shards, Topics topics, EncryptionMaintenance encryption, Keyring keyring) {
        this.shards = shards;
        this.topics = topics;
        this.encryption = encryption;
        this.keyring = keyring;
    }

    /**
     * Deletes the {@linkplain #topicsOf topics} and rotates the master key. All nodes must use encryption and have a
     * spare master key. Otherwise the call fails with {@link Reason#MASTER_KEY_MISSING} and deletes nothing.
     */
    public CompletableFuture<Shredded> shred(String name) {
        return preview(name)
                .thenCompose(valid -> deleteAll(name))
                .thenCompose(deleted -> changeMasterKey(name))
                .thenCompose(masterKeyId ->
                        awaitRotation(POLLS_MAX).thenApply(isComplete -> result(name, masterKeyId, isComplete)));
    }

    /** Returns or fails as {@link #shred} would, but changes nothing. */
    public CompletableFuture<Shredded> preview(String name) {
        return shards.caughtUp().thenApply(done -> {
            List<Topic> doomed = requireTopicsOf(name);
            long spare = requireSpareKey();
            if (!shards.catalog().hasLevel(FeatureLevels.RELEASE_0_7)) {
                throw BrokerException.of(
                        Reason.UPGRADE_UNFINISHED,
                        "failure reasons are stored unencrypted until the upgrade has finished; wait, or run 'mq cluster upgrade'");
            }
            doomed.forEach(this::requireNoPlainObjects);
            return result(name, spare, false);
        });
    }

    /**
     * Returns the topics that a shred deletes, in that order: the named one, its dead-letter topic, the dead-letter
     * topic of that, and so on. Any of them may be missing, even the first, so a repeated shred finishes an interrupted
     * one.
     */
    public List<Topic> topicsOf(String name) {
        // The catalog also has a new dead-letter topic that has not reached all shards yet.
        return shards.catalog().state().catalog().topics().stream()
                .filter(topic -> Names.descendsFrom(topic.name(), name))
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    /** Like {@link #topicsOf}, but throws {@link Reason#TOPIC_NOT_FOUND} if there is none. */
    public List<Topic> requireTopicsOf(String name) {
        List<Topic> found = topicsOf(name);
        if (found.isEmpty()) {
            throw Catalog.notFound("name", name);
        }
        return found;
    }

    /**
     * Deletes the first topic, and then the others. Each goes before the next is looked up, because a failing message
     * can create or fill a dead-letter topic for as long as its own topic exists.
     */
    private CompletableFuture<Void> deleteAll(String name) {
        Topic first = requireTopicsOf(name).get(0);
        return delete(first)
                .thenCompose(deleted -> deleteAfter(first).exceptionally(failure -> {
                    throw BrokerException.of(
                            Reason.OUTCOME_UNKNOWN,
                            "topic '%s' is deleted, but its dead letters may remain, and the master key was not rotated (%s); shred it again, or rotate the key if no topic is left"
                                    .formatted(
                                            first.name(),
                                            Failures.cause(failure).getMessage()));
                }));
    }

    private CompletableFuture<Void> deleteAfter(Topic deleted) {
        return shards.caughtUp()
                .thenCompose(done -> topicsOf(deleted.name() + Names.DEAD_LETTER_SUFFIX).stream()
                        .findFirst()
                        .map(next -> delete(next).thenCompose(this::deleteAfter))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private CompletableFuture<Topic> delete(Topic topic) {
        return shards.deletions().submitRequested("topic '" + topic.name() + "'", () -> topics.deletePermitted(topic));
    }

    /** Objects are never rewritten, so those uploaded before encryption stay readable without any key. */
    private void requireNoPlainObjects(Topic topic) {
        long bytes = topic.logs()
                .flatMap(id -> shards.state().log(id).stream())
                .mapToLong(log -> log.tier().plainBytes())
                .sum();
        if (bytes > 0) {
            throw refused(
                    "%d bytes of topic '%s' went to the object store before encryption was enabled, so no key protects them; shorten the topic's retention until they expire, prune the snapshots that contain them, and shred again"
                            .formatted(bytes, topic.name()));
        }
    }

    private long requireSpareKey() {
        if (encryption.targetMasterKey().isEmpty() || !encryption.status().isComplete()) {
            throw refused(
                    "messages are not encrypted, so there is no key to drop; delete the topic instead, and set mq.encryption.master-key-file on all nodes to encrypt future messages");
        }
        List<Long> succession = keyring.rotationOrder();
        int next = succession.indexOf(encryption.targetMasterKey().get()) + 1;
        if (next == succession.size()) {
            throw refused(
                    "shredding needs a master key that was never used; add a line 'spare KEY', with a KEY from 'openssl rand -hex 32', to mq.encryption.master-key-file and restart the node (in a cluster, all nodes, one at a time)");
        }
        long spare = succession.get(next);
        if (!encryption.isKnownToAll(spare)) {
            throw refused(
                    "a node is unreachable or lacks the spare master key %s; start all nodes with the same mq.encryption.master-key-file"
                            .formatted(Keyring.name(spare)));
        }
        return spare;
    }

    private static BrokerException refused(String text) {
        return BrokerException.of(Reason.MASTER_KEY_MISSING, text);
    }

    /**
     * Switches to the next unused spare master key. The key must be chosen after the topic is deleted. If it were
     * chosen earlier, a concurrent shred of another topic could activate the same key and rewrap this topic's key with
     * it. This topic would then stay decryptable.
     */
    private CompletableFuture<Long> changeMasterKey(String topic) {
        return shards.caughtUp()
                .thenApply(done -> requireSpareKey())
                .thenCompose(spare -> EncryptionMaintenance.switchMasterKey(shards.catalog(), spare)
                        .thenApply(before -> spare))
                .exceptionally(failure -> {
                    throw BrokerException.of(
                            Reason.OUTCOME_UNKNOWN,
                            "topic '%s' is deleted, but the master key may not have been rotated (%s); rotate it as described in docs/how-to/encrypt-what-is-stored.md"
                                    .formatted(topic, Failures.cause(failure).getMessage()));
                });
    }

    /**
     * Polls until the key rotation is complete. The result is false if the rotation is still incomplete after the last
     * poll. The shard leaders continue the rotation in either case.
     */
    private CompletableFuture<Boolean> awaitRotation(int pollsLeft) {
        boolean isRotationComplete = encryption.isRotationComplete();
        return isRotationComplete || pollsLeft == 0
                ? CompletableFuture.completedFuture(isRotationComplete)
                : CompletableFuture.supplyAsync(() -> pollsLeft - 1, POLL_DELAY).thenCompose(this::awaitRotation);
    }

    private Shredded result(String topic, long masterKeyId, boolean isComplete) {
        List<Shredded.RetiredKey> destroy = keyring.before(masterKeyId).stream()
                .map(given -> new Shredded.RetiredKey(Keyring.name(given.key().id()), given.line()))
                .toList();
        return new Shredded(topic, Keyring.name(masterKeyId), destroy, isComplete);
    }
}
