package io.mq.core.broker.encryption;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.message.EncryptedText;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.kafka.KafkaOffset;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encrypts the texts of consumers before they are journaled, and decrypts them for readers; see {@link EncryptedText}.
 * Its methods throw a {@link BrokerException} if this node lacks the master key.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class TextEncryptor {

    private final Shards shards;
    private final Keyring keyring;
    private final BatchEncryptor keys;

    public TextEncryptor(Shards shards, Keyring keyring, BatchEncryptor keys) {
        this.shards = shards;
        this.keyring = keyring;
        this.keys = keys;
    }

    /** Returns the text to store, which is the given one unless the partition's shard encrypts texts. */
    public String encrypt(Shard shard, String group, PartitionId partition, String text) {
        if (text.isEmpty() || !shard.state().keys().encryptsTexts()) {
            return text;
        }
        TopicKey key = keys.keyToWrite(shard, partition.topicId());
        return EncryptedText.encrypt(text, group, partition, key.id(), keyring.cipher(key));
    }

    /** Returns a stored text as its consumer gave it, or empty if this node's replica has dropped the topic since. */
    public Optional<String> decrypt(String group, PartitionId partition, String stored) {
        OptionalLong keyId = EncryptedText.keyId(stored);
        if (keyId.isEmpty()) {
            return Optional.of(stored);
        }
        return shards.state()
                .topic(partition.topicId())
                .map(topic -> shards.of(topic, partition.partition()).state())
                .flatMap(state -> state.keys()
                        .find(keyId.getAsLong())
                        .map(key -> EncryptedText.decrypt(stored, group, partition, keyring.cipher(key)))
                        // A shard keeps the keys for as long as the topic, so this text only looks encrypted.
                        .or(() -> state.catalog().find(partition.topicId()).map(present -> stored)));
    }

    /** Returns an offset with its metadata decrypted. */
    public GroupOffset decrypt(GroupOffset stored) {
        return KafkaOffset.mapMetadata(
                stored,
                text -> decrypt(stored.group(), stored.partition(), text).orElse(""));
    }
}
