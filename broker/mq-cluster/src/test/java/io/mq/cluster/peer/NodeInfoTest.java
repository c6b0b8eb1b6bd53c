package io.mq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mq.cluster.upgrade.TooOldException;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeInfoTest {

    private static final NodeInfo PLAIN = NodeInfos.of("n1");
    private static final NodeInfo LISTENING = PLAIN.withKafka(Optional.of(new HostAndPort("kafka", 9092)));

    @Test
    void kafkaAddressSurvivesOtherChangesAndTheWire() throws IOException {
        NodeInfo changed = LISTENING
                .withCluster(new UUID(1, 2))
                .withDraining(true)
                .withFitness(false)
                .withLevel(2);

        assertThat(NodeInfo.decode(changed.encoded()).kafka()).isEqualTo(LISTENING.kafka());
        assertThat(NodeInfo.decode(PLAIN.encoded())).isEqualTo(PLAIN);
    }

    @Test
    void previousReleaseSendsNeitherReplicationFactorNorSignIn() throws IOException {
        byte[] bytes = LISTENING.encoded();

        assertThat(NodeInfo.decode(Arrays.copyOf(bytes, bytes.length - Integer.BYTES - 1)))
                .isEqualTo(LISTENING);
    }

    @Test
    void earlierReleasesAreTooOld() {
        byte[] withLevel =
                NodeInfos.withLevels("n1", FeatureLevels.RELEASE_0_6 - 1, 1).encoded();
        // Two levels, the key count, the TLS flag, the zone, the Kafka address, the factor and the sign-in flag.
        int laterBytes = 5 * Integer.BYTES + 2 * Short.BYTES + 2;

        for (byte[] old : List.of(withLevel, Arrays.copyOf(withLevel, withLevel.length - laterBytes))) {
            assertThatExceptionOfType(TooOldException.class)
                    .isThrownBy(() -> NodeInfo.decode(old))
                    .withMessageContainingAll("'n1'", "upgrade all nodes to 0.6.0 first");
        }
    }
}
