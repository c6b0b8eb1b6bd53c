package io.mq.core.broker;

import io.mq.batch.RecordBatch;
import io.mq.batch.SealedBatch;
import io.mq.core.command.AddTopicKeyCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.message.TopicKey;
import io.mq.core.seal.Keyring;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Seals batches before they are journaled, where their shard wants it, and gives topics their keys.
 *
 * <p>Safe for use by any thread; nothing here waits for the disk.
 */
final class BatchSealer {

    private final Keyring keyring;

    /** Guarded by itself. Keys that are on their way into their shard's log. */
    private final Map<Place, TopicKey> submitted = new HashMap<>();

    private record Place(int shard, int topicId) {}

    BatchSealer(Keyring keyring) {
        this.keyring = keyring;
    }

    /**
     * The batch as it is to be stored.
     *
     * @throws io.mq.core.error.BrokerException where this node lacks the master key
     */
    RecordBatch seal(Shard shard, PartitionId partition, RecordBatch batch) {
        Optional<Long> masterKeyId = shard.state().keys().masterKeyId();
        if (masterKeyId.isEmpty()) {
            return batch;
        }
        TopicKey key =
                shard.state().keys().ofTopic(partition.topicId()).orElseGet(() -> add(shard, partition.topicId()));
        return SealedBatch.seal(batch, partition.topicId(), partition.partition(), key.id(), keyring.cipher(key));
    }

    /** The key of a topic that has something stored; empty where it has yet to get into the log. */
    Optional<TopicKey> keyOf(Shard shard, int topicId) {
        Optional<TopicKey> known = shard.state().keys().ofTopic(topicId);
        if (known.isEmpty() && shard.leadership().isLeading()) {
            var unused = add(shard, topicId);
        }
        return known;
    }

    /**
     * Has a key journaled, before any batch that is sealed with it. Where it is lost on the way, the shard refuses those
     * batches, and the next one brings another key.
     */
    private TopicKey add(Shard shard, int topicId) {
        Place place = new Place(shard.number(), topicId);
        synchronized (submitted) {
            // It may have got there since.
            Optional<TopicKey> known = Optional.ofNullable(submitted.get(place))
                    .or(() -> shard.state().keys().ofTopic(topicId));
            if (known.isPresent()) {
                return known.get();
            }
            // All nodes have the shard's master key, which need not be this node's first one.
            TopicKey key =
                    keyring.create(topicId, shard.state().keys().masterKeyId().orElseThrow());
            submitted.put(place, key);
            var unused = shard.journal()
                    .submit(new AddTopicKeyCommand(key))
                    .whenComplete((added, failure) -> settled(place, key));
            return key;
        }
    }

    private void settled(Place place, TopicKey key) {
        synchronized (submitted) {
            submitted.remove(place, key);
        }
    }
}
