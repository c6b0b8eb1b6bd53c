package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.config.Configuration;
import io.mq.core.encryption.Keyring;
import io.mq.core.encryption.MasterSecrets;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardDataTest {

    private static final String MASTER_KEY = "mq.encryption.master-key";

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
