package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.config.Configuration;
import io.mq.core.encryption.Keyring;
import io.mq.core.encryption.MasterSecrets;
import io.mq.core.file.NioDisk;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardDataTest {

    private static final String MASTER_KEY = "mq.encryption.master-key";

    @Test
    void separatePayloadFilesRequireTheirFeatureLevel() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (ShardDataFixture older = ShardDataFixture.open(disk, new InMemoryCheckpointStore())) {
            older.data().journal().submit(new BarrierCommand()).join();
        }
        StateImage ofTheFirstLevel = new StateImage(LogPosition.of(1), 1, Map.of());
        try (ShardDataFixture shard = ShardDataFixture.open(disk, new InMemoryCheckpointStore(ofTheFirstLevel))) {
            shard.data()
                    .journal()
                    .submit(new RaiseLevelCommand(FeatureLevels.PAYLOADS - 1))
                    .join();
            assertThat(shard.data().mayUsePayloadFiles()).isFalse();
            shard.data()
                    .journal()
                    .submit(new RaiseLevelCommand(FeatureLevels.PAYLOADS))
                    .join();
            assertThat(shard.data().mayUsePayloadFiles()).isTrue();
        }
    }

    @Test
    void separatePayloadFilesAreDisabledWhileEncryptionIsPending() throws IOException {
        Configuration configuration = Configuration.read(
                Set.of(MASTER_KEY),
                key -> Optional.of("0123456789abcdef".repeat(4)).filter(value -> key.equals(MASTER_KEY)));
        Keyring keyring = Keyring.of(MasterSecrets.from(configuration, new NioDisk()), new Random(1));
        try (ShardDataFixture shard = ShardDataFixture.with(keyring)) {
            assertThat(shard.data().mayUsePayloadFiles()).isFalse();
            shard.data()
                    .journal()
                    .submit(new UseMasterKeyCommand(keyring.masterKeyId().orElseThrow()))
                    .join();
            assertThat(shard.data().mayUsePayloadFiles()).isTrue();
        }
    }
}
