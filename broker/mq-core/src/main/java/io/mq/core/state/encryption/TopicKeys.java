package io.mq.core.state.encryption;

import static io.mq.core.state.table.ColumnType.BOOLEAN;
import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.INT;
import static io.mq.core.state.table.ColumnType.LONG;

import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.EncryptedText;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import io.mq.core.state.topic.Catalog;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A shard's encryption state: the wrapped topic keys, and the id of the master key if encryption is enabled. Modified
 * only by the state machine thread; any thread may read.
 */
public final class TopicKeys implements StatePart {

    /** The checkpoint table of topic keys, by key id. */
    public static final StateTable<Long, TopicKey> KEYS = StateTable.<Long, TopicKey>named("topic_key")
            .key("key_id", LONG, id -> id)
            .value("topic_id", INT, TopicKey::topicId)
            .value("master_key_id", LONG, TopicKey::masterKeyId)
            .value("wrapped", BYTES, TopicKey::wrappedBytes)
            .readKeyedBy(TopicKey::id, row -> {
                long id = row.nextLong();
                return new TopicKey(row.nextInt(), id, row.nextLong(), row.nextBytes());
            });

    /** @param areTextsEncrypted whether the shard has no plain failure reasons or offset metadata left */
    public record Encryption(long masterKeyId, boolean areTextsEncrypted) {}

    /** Empty while encryption is disabled. */
    public static final StateTable<SingleRow.Key, Encryption> ENCRYPTION = StateTable.<Encryption>singleRow(
                    "shard_encryption")
            .value("master_key_id", LONG, Encryption::masterKeyId)
            .value("texts_encrypted", BOOLEAN, Encryption::areTextsEncrypted)
            .readAs(StoredRow::onlyKey, row -> new Encryption(row.nextLong(), row.nextBoolean()));

    /** The master key id that means that encryption is disabled. */
    private static final long NONE = 0;

    private final Catalog catalog;
    private final FeatureLevel level;
    private final Map<Long, TopicKey> byId = new ConcurrentHashMap<>();

    /** The key that encrypts each topic's new batches, by topic id. A topic may have further keys. */
    private final Map<Integer, TopicKey> byTopic = new ConcurrentHashMap<>();

    private final TableChanges<Long, TopicKey> changes = new TableChanges<>();
    private final SingleRow<Encryption> encryption = new SingleRow<>(ENCRYPTION, new Encryption(NONE, false));

    public TopicKeys(Catalog catalog, FeatureLevel level) {
        this.catalog = catalog;
        this.level = level;
    }

    /** Returns the id of the current master key, or empty if encryption is disabled. */
    public Optional<Long> masterKeyId() {
        long id = encryption.get().masterKeyId;
        return id == NONE ? Optional.empty() : Optional.of(id);
    }

    /** Returns the master key id in a checkpoint, or empty if encryption is disabled. */
    public static Optional<Long> masterKeyId(StateImage image) {
        return image.row(ENCRYPTION).map(Encryption::masterKeyId).filter(id -> id != NONE);
    }

    /** Returns whether new texts of consumers must be encrypted. Older releases would show them as they are stored. */
    public boolean encryptsTexts() {
        return encryption.get().masterKeyId != NONE && level.level() >= FeatureLevels.RELEASE_0_7;
    }

    /** Returns whether the texts from before {@link #encryptsTexts} are encrypted too. */
    public boolean areTextsEncrypted() {
        return encryption.get().areTextsEncrypted;
    }

    @StateMachineOnly
    public void markTextsEncrypted() {
        encryption.set(new Encryption(encryption.get().masterKeyId, true));
    }

    public Optional<TopicKey> find(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the key for encrypting a topic's new batches, or empty if the topic has no key yet. */
    public Optional<TopicKey> ofTopic(int topicId) {
        return Optional.ofNullable(byTopic.get(topicId));
    }

    /** Returns a read-only view of all keys. */
    public Collection<TopicKey> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /**
     * Checks that a batch may be stored. An encrypted batch needs its key to be in this shard, so that it can always be
     * decrypted. A plaintext batch is allowed only while encryption is disabled.
     *
     * @throws BrokerException if the key was not committed before the batch, or if encryption was enabled after a
     *     plaintext batch was submitted
     */
    public void requireStorable(int topicId, RecordBatch batch) {
        if (!batch.isEncrypted()) {
            if (encryption.get().masterKeyId != NONE) {
                throw enabledMeanwhile();
            }
            return;
        }
        requireKey(topicId, EncryptedBatch.keyId(batch));
    }

    /** Like {@link #requireStorable(int, RecordBatch)}, for a text that {@link EncryptedText} describes. */
    public void requireStorable(int topicId, String text) {
        if (!text.isEmpty() && encryptsTexts()) {
            requireKey(topicId, EncryptedText.keyId(text).orElseThrow(TopicKeys::enabledMeanwhile));
        }
    }

    private static BrokerException enabledMeanwhile() {
        return BrokerException.notLeading("encryption was enabled during the request, so nothing was stored; retry");
    }

    private void requireKey(int topicId, long keyId) {
        TopicKey key = byId.get(keyId);
        if (key == null || key.topicId() != topicId) {
            throw BrokerException.notLeading("the topic's new key was not committed, so nothing was stored; retry");
        }
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(AddTopicKeyCommand.class, command -> add(command.key()));
    }

    private boolean add(TopicKey key) {
        catalog.require(key.topicId());
        TopicKey present = byId.get(key.id());
        if (present != null && present.topicId() != key.topicId()) {
            throw new IllegalStateException(
                    "topics %d and %d have keys with the same id".formatted(present.topicId(), key.topicId()));
        }
        put(key);
        changes.put(key.id(), key);
        return present != null;
    }

    private void put(TopicKey key) {
        byId.put(key.id(), key);
        byTopic.put(key.topicId(), key);
    }

    /** Sets the master key id. Returns the previous id, or 0 if there was none. */
    @StateMachineOnly
    public long use(long id) {
        long before = encryption.get().masterKeyId;
        encryption.set(new Encryption(id, areTextsEncrypted()));
        if (before == NONE && encryptsTexts() && catalog.size() == 0) {
            markTextsEncrypted();
        }
        return before;
    }

    @Override
    public void load(StateImage image) {
        encryption.load(image);
        image.rows(KEYS).values().forEach(this::put);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(KEYS, changes.take());
        encryption.takeChanges(delta);
    }

    @Override
    public void clear() {
        encryption.clear();
        byId.clear();
        byTopic.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        byTopic.remove(topic.id());
        byId.values().removeIf(key -> {
            boolean isItsOwn = key.topicId() == topic.id();
            if (isItsOwn) {
                changes.remove(key.id());
            }
            return isItsOwn;
        });
    }
}
