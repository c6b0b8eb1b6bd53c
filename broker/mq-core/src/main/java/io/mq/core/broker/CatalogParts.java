package io.mq.core.broker;

import io.mq.core.broker.encryption.BatchEncryptor;
import io.mq.core.broker.encryption.EncryptionMaintenance;
import io.mq.core.broker.encryption.TextEncryptor;
import io.mq.core.broker.shard.FeatureLevelUpgrader;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.topic.Shredder;
import io.mq.core.broker.topic.TopicPropagator;
import io.mq.core.broker.topic.Topics;
import io.mq.core.encryption.Keyring;
import java.util.Optional;

/** The components that manage topics, their encryption keys, access entries and the feature level. */
record CatalogParts(
        Topics topics,
        TopicPropagator propagator,
        FeatureLevelUpgrader levels,
        BatchEncryptor encryptor,
        TextEncryptor texts,
        EncryptionMaintenance encryption,
        Shredder shredder,
        AccessEntries accessEntries) {

    static CatalogParts create(NodeResources node, StorageParts storage) {
        Shards shards = storage.shards();
        BrokerConfig config = node.config();
        Keyring keyring = node.keyring();
        Optional<NodeMembership> membership = node.membership();
        TopicPropagator propagator = new TopicPropagator(shards);
        BatchEncryptor encryptor = new BatchEncryptor(keyring);
        EncryptionMaintenance encryption = new EncryptionMaintenance(
                shards,
                keyring,
                encryptor,
                masterKeyId -> membership.isEmpty() || membership.get().isMasterKeyKnownToAll(masterKeyId));
        FeatureLevelUpgrader levels = new FeatureLevelUpgrader(
                shards,
                level -> membership.isEmpty() || membership.get().isLevelSupportedByAll(level),
                config.upgradeDelay(),
                node.platform().nanoClock());
        Topics topics = new Topics(
                shards,
                propagator,
                encryption,
                config.limits(),
                config.topicDefaults(),
                config.segmentBytes(),
                storage.objectStore().isPresent(),
                node.platform().clock());
        return new CatalogParts(
                topics,
                propagator,
                levels,
                encryptor,
                new TextEncryptor(shards, keyring, encryptor),
                encryption,
                new Shredder(shards, topics, encryption, keyring),
                new AccessEntries(shards.catalog()));
    }
}
