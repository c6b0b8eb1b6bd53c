package io.mq.core.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.batch.TemporaryProducers;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaProducerExpiryTest {

    private static RecordBatch batch(long producerId, int epoch) {
        RecordBatch batch = RecordBatch.of(List.of(Records.record("x")));
        batch.stampProducer(producerId, epoch, 0);
        return batch;
    }

    private static boolean remembersKafkaProducer(Broker broker) {
        return broker.batchPublisher()
                .publishFromKafka(broker.topics().find("t").orElseThrow(), 0, batch(1, 0))
                .join()
                .isDuplicate();
    }

    private static boolean remembersOwnProducer(Broker broker, long id) {
        return broker.batchPublisher()
                .publish("t", OptionalInt.of(0), batch(id, 1), Optional.empty())
                .join()
                .isDuplicate();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, 50", "4, 1000, 0", "1000, 4, 0"})
    void idleKafkaAndTemporaryProducersExpireEarlyWhenALimitIsNear(
            String producersMax, String partitionsMax, int usedPercent, @TempDir Path directory) throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(directory.resolve("data"))
                .set("mq.retention.interval", "100ms")
                .set("mq.limits.producers-max", producersMax)
                .set("mq.limits.producer-partitions-max", partitionsMax)) {
            Broker broker = fixture.start();
            fixture.create("t", 1);
            broker.batchPublisher().start(ProducerOpenRequest.of("t", 2)).join();
            long temporary = 3;
            broker.batchPublisher()
                    .start(new ProducerOpenRequest(
                            "t", temporary, OptionalInt.of(TemporaryProducers.EPOCH_BASE), OptionalInt.empty()))
                    .join();
            assertThat(remembersKafkaProducer(broker)).isFalse();
            assertThat(remembersOwnProducer(broker, 2)).isFalse();
            MemoryAccount metadata = broker.memory().account(Share.METADATA);
            metadata.charge(metadata.limit() * usedPercent / 100);

            // Each attempt uses the producer, and the two clocks cannot be moved at the same instant.
            await().pollInterval(Duration.ofMillis(300)).until(() -> {
                boolean isRemembered = remembersKafkaProducer(broker);
                fixture.passNanoTime(Duration.ofMinutes(16));
                fixture.passTime(Duration.ofMinutes(16));
                return !isRemembered;
            });
            assertThat(remembersOwnProducer(broker, 2)).isTrue();
            assertThatThrownBy(() -> remembersOwnProducer(broker, temporary)).hasMessageContaining("has expired");
        }
    }
}
