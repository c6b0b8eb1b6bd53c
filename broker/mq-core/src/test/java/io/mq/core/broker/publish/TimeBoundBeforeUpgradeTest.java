package io.mq.core.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.BatchBuilder;
import io.mq.batch.Compression;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.command.FeatureLevels;
import io.mq.core.message.Due;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeBoundBeforeUpgradeTest {

    /** Replicas of both releases must store the same bytes. */
    @Test
    void copyOfARecordWithACreateTimeHasTheOldHeader(@TempDir Path directory) throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(directory.resolve("data"))) {
            fixture.start();
            fixture.create("t", 1);
            Broker broker = fixture.restartAtLevel(FeatureLevels.RELEASE_0_4);
            BatchBuilder builder = new BatchBuilder(Compression.ZSTD);
            builder.add(Records.record("x".repeat(1000)).withCreateTime(1));
            RecordBatch received = builder.build();
            // The server ignores what a gRPC client declares.
            received.omitBounds();

            broker.batchPublisher()
                    .publish("t", OptionalInt.of(0), received, Optional.empty(), new Due.After(Duration.ofSeconds(1)))
                    .join();
            fixture.passTime(Duration.ofSeconds(5));
            await().until(() -> fixture.fetch("t", 0, 0).size() == 1);

            RecordBatch stored = RecordBatch.wrap(broker.reader()
                    .fetchBatches("t", 0, 0, 1 << 20, Duration.ZERO)
                    .join()
                    .batches());
            assertThat(stored.latestTimeMillis()).isEqualTo(stored.appendTimeMillis());
        }
    }
}
