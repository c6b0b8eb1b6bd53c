package io.mq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.io.IOException;
import java.util.Arrays;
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
    void nodeOfOlderVersionHasNoKafkaAddress() throws IOException {
        byte[] bytes = LISTENING.encoded();
        byte[] older = Arrays.copyOf(bytes, bytes.length - Short.BYTES - "kafka".length() - 2 * Integer.BYTES - 1);

        assertThat(NodeInfo.decode(older)).isEqualTo(PLAIN);
    }
}
