package io.mq.core.broker.encryption;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.encryption.Keyring;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.storage.segment.BatchEncryption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;

/** Converts the stored batches of one log between their plaintext and encrypted forms. Thread-safe. */
public record LogEncryption(Keyring keyring, TopicKeys keys, PartitionId log) implements BatchEncryption {

    @Override
    public boolean isAuthentic(RecordBatch batch) {
        return decrypt(batch).isPresent();
    }

    @Override
    public RecordBatch convert(RecordBatch batch, boolean isEncrypted) throws IOException {
        if (batch.isEncrypted() == isEncrypted) {
            return batch;
        }
        return isEncrypted
                ? encrypt(batch, keys.ofTopic(log.topicId()).orElseThrow(() -> new IOException("the topic has no key")))
                : decrypt(batch).orElseThrow();
    }

    /** Encrypts a batch and verifies the result by decrypting it, because the encrypted batch may be the only copy. */
    RecordBatch encrypt(RecordBatch batch, TopicKey key) {
        if (batch.isEncrypted()) {
            return batch;
        }
        RecordBatch encrypted =
                EncryptedBatch.encrypt(batch, log.topicId(), log.partition(), key.id(), keyring.cipher(key));
        encrypted.stamp(batch.baseOffset());
        if (decrypt(encrypted, key)
                .filter(plain -> plain.bytes().equals(batch.bytes()))
                .isEmpty()) {
            throw new IllegalStateException("a newly encrypted batch does not decrypt to the original");
        }
        return encrypted;
    }

    private Optional<RecordBatch> decrypt(RecordBatch batch) {
        return batch.isEncrypted()
                ? keys.find(EncryptedBatch.keyId(batch)).flatMap(key -> decrypt(batch, key))
                : Optional.of(batch);
    }

    private Optional<RecordBatch> decrypt(RecordBatch batch, TopicKey key) {
        try {
            return Optional.of(EncryptedBatch.decrypt(
                    batch,
                    log.topicId(),
                    log.partition(),
                    keyring.cipher(key),
                    ByteBuffer.allocate(batch.sizeInBytes())));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }
}
