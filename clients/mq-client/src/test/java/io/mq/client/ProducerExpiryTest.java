package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProducerExpiryTest extends WithRealBroker {

    @Test
    void producerContinuesAfterItHasExpiredWithAnOpenStream() throws IOException {
        broker.stop();
        broker.start(Map.of("mq.producers.expiration", "1s", "mq.retention.interval", "100ms"));
        producer.send(Message.of("before")).join();
        await().atMost(Duration.ofMinutes(1)).until(() -> broker.core().status().producers() == 0);

        assertThat(producer.send(Message.of("after")).join().offset()).isEqualTo(1);
        assertThat(stored(TOPIC)).isEqualTo(2);
    }
}
