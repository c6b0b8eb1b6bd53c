package io.mq.core.broker.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.config.Configuration;
import io.mq.core.encryption.Keyring;
import io.mq.core.encryption.MasterSecrets;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.EncryptedText;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a follower reports while it waits for its leader. */
class EncryptionMaintenanceTest {

    private final AtomicLong nanos = new AtomicLong();
    private final Keyring keyring =
            keyring(Map.of("mq.encryption.master-key", "01".repeat(32) + "," + "02".repeat(32)));
    private final long newKey = keyring.masterKeyId().orElseThrow();
    private final ShardDataFixture fixture = ShardDataFixture.with(keyring);
    private final Shard shard = new Shard(0, fixture.data(), new KnownLeadership());
    private final Shards shards = new Shards(List.of(shard), true, nanos::get);
    private final EncryptionMaintenance maintenance =
            new EncryptionMaintenance(shards, keyring, new BatchEncryptor(keyring), key -> false);

    private static Keyring keyring(Map<String, String> settings) {
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        return Keyring.of(MasterSecrets.from(configuration, new SimulatedDisk()), new Random(1));
    }

    @BeforeEach
    void raiseLevel() {
        shard.journal().submit(new RaiseLevelCommand(FeatureLevels.NEWEST)).join();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private List<String> problemsAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        maintenance.step();
        maintenance.encryptStored(1 << 20, () -> false);
        return shards.tasks().problems();
    }

    @Test
    void textIsRefusedIfItIsPlainOrItsKeyWasNotCommitted() {
        Topic topic = shard.journal()
                .submit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, ShardDataFixture.NOW))
                .join()
                .topic();
        EncryptionMaintenance.switchMasterKey(shard, newKey).join();
        TopicKey lost = keyring.create(topic.id(), newKey);
        String encrypted = EncryptedText.encrypt("text", "g", topic.partition(0), lost.id(), keyring.cipher(lost));

        for (String text : List.of("plain", encrypted)) {
            assertThat(shard.journal()
                            .submit(new CommitOffsetCommand("g", topic.partition(0), 0, text, ShardDataFixture.NOW)))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withMessageContaining("nothing was stored; retry");
        }
    }

    @Test
    void rotationThatDoesNotBeginIsReported() {
        EncryptionMaintenance.switchMasterKey(
                        shard, keyring.before(newKey).get(0).key().id())
                .join();

        assertThat(problemsAfter(Duration.ZERO)).isEmpty();
        assertThat(problemsAfter(Duration.ofHours(1)))
                .singleElement()
                .asString()
                .contains("does not use master key " + Keyring.name(newKey));

        EncryptionMaintenance.switchMasterKey(shard, newKey).join();
        assertThat(problemsAfter(Duration.ZERO)).isEmpty();
    }

    @Test
    void plaintextWhoseTopicGetsNoKeyIsReported() throws IOException {
        Topic topic = shard.journal()
                .submit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, ShardDataFixture.NOW))
                .join()
                .topic();
        shard.journal()
                .submit(ShardDataFixture.append(topic.partition(0), "plain"))
                .join();
        EncryptionMaintenance.switchMasterKey(shard, newKey).join();
        shard.data().checkpoint();

        assertThat(problemsAfter(Duration.ZERO)).isEmpty();
        assertThat(problemsAfter(Duration.ofDays(1)))
                .singleElement()
                .asString()
                .contains("topic 't', partition 0: the shard's leader has not created");

        shard.journal()
                .submit(new AddTopicKeyCommand(keyring.create(topic.id(), newKey)))
                .join();
        assertThat(problemsAfter(Duration.ZERO)).isEmpty();
        assertThat(maintenance.status().plainBytes()).hasValue(0);
    }
}
