package io.mq.core.broker.encryption;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.Shard;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.encryption.Keyring;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Encrypts batches before they are journaled, if their shard has encryption enabled. Creates topic keys on demand.
 *
 * <p>Thread-safe. No method blocks on disk I/O.
 */
public final class BatchEncryptor {

    /**
     * The most bytes that one command encrypts, unless a single batch is larger. Encryption enlarges each batch, so a
     * whole transaction might no longer fit into one command.
     */
    private static final int PREPARED_CHUNK_BYTES = 256 << 10;

    private final Keyring keyring;

    /**
     * Topic keys that were submitted to their shard's journal but are not applied yet. Guarded by the map's own lock.
     */
    private final Map<ShardTopic, TopicKey> submitted = new HashMap<>();

    private record ShardTopic(int shard, int topicId) {}

    public BatchEncryptor(Keyring keyring) {
        this.keyring = keyring;
    }

    /**
     * Returns the encrypted batch, or the unchanged batch if the shard does not use encryption.
     *
     * @throws io.mq.core.error.BrokerException if this node lacks the master key
     */
    public RecordBatch encrypt(Shard shard, PartitionId partition, RecordBatch batch) {
        Optional<Long> masterKeyId = shard.state().keys().masterKeyId();
        if (masterKeyId.isEmpty()) {
            return batch;
        }
        TopicKey key = keyToWrite(shard, partition.topicId());
        return EncryptedBatch.encrypt(batch, partition.topicId(), partition.partition(), key.id(), keyring.cipher(key));
    }

    /** Returns the topic's key for a command that the caller then submits to the shard. */
    TopicKey keyToWrite(Shard shard, int topicId) {
        return shard.state().keys().ofTopic(topicId).orElseGet(() -> add(shard, topicId));
    }

    /** Encrypts the batches of a transaction if it was prepared before the shard began to use encryption. */
    public CompletableFuture<Void> encryptPrepared(Shard shard, String id) {
        List<BatchPart> parts = shard.state()
                .transactions()
                .find(id)
                .filter(row -> shard.state().keys().masterKeyId().isPresent())
                .map(row -> row.parts().batches())
                .orElse(List.of());
        // Batches are encrypted in list order, so the plaintext ones are always at the end.
        int first = (int)
                parts.stream().takeWhile(part -> part.batch().isEncrypted()).count();
        if (first == parts.size()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(parts.subList(first, parts.size()))
                .thenApply(plain -> new EncryptPreparedCommand(id, parts.size(), first, encryptChunk(shard, plain)))
                .thenCompose(shard.journal()::submit)
                .thenCompose(isReplaced -> encryptPrepared(shard, id));
    }

    private List<RecordBatch> encryptChunk(Shard shard, List<BatchPart> plain) {
        List<RecordBatch> encrypted = new ArrayList<>();
        long bytes = 0;
        for (BatchPart part : plain) {
            bytes += part.batch().sizeInBytes();
            if (bytes > PREPARED_CHUNK_BYTES && !encrypted.isEmpty()) {
                break;
            }
            encrypted.add(encrypt(shard, part.log(), part.batch()));
        }
        return encrypted;
    }

    /**
     * Returns the topic's encryption key in this shard, or empty if the topic has no key yet. If there is no key and
     * this node leads the shard, starts creating a key in the background, so that a later call finds it.
     */
    Optional<TopicKey> keyOf(Shard shard, int topicId) {
        Optional<TopicKey> known = shard.state().keys().ofTopic(topicId);
        if (known.isEmpty() && shard.leadership().isLeading()) {
            var _ = add(shard, topicId);
        }
        return known;
    }

    /**
     * Creates a topic key and submits it to the journal. The caller can use the key immediately, because its batches
     * will follow the key in the journal. If the key fails to commit, the shard rejects those batches, and the next
     * publish creates a new key.
     */
    private TopicKey add(Shard shard, int topicId) {
        ShardTopic shardTopic = new ShardTopic(shard.number(), topicId);
        synchronized (submitted) {
            // Another thread may have added a key since the caller checked.
            Optional<TopicKey> known = Optional.ofNullable(submitted.get(shardTopic))
                    .or(() -> shard.state().keys().ofTopic(topicId));
            if (known.isPresent()) {
                return known.get();
            }
            // Wrap (encrypt) the topic key with the shard's current master key, which every node has. During a key
            // rotation, this node may be configured with a newer master key that other nodes still lack.
            TopicKey key =
                    keyring.create(topicId, shard.state().keys().masterKeyId().orElseThrow());
            submitted.put(shardTopic, key);
            var _ = shard.journal()
                    .submit(new AddTopicKeyCommand(key))
                    .whenComplete((added, failure) -> removePending(shardTopic, key));
            return key;
        }
    }

    private void removePending(ShardTopic shardTopic, TopicKey key) {
        synchronized (submitted) {
            submitted.remove(shardTopic, key);
        }
    }
}
