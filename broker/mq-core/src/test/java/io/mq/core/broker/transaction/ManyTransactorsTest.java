package io.mq.core.broker.transaction;

import static io.mq.core.error.ExpectedErrors.reason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.metadata.FullShare;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.Due;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyTransactorsTest {

    private static TransactionReceipt commit(Broker broker, long transactor) {
        var publish = new TransactionRequest.Publish(
                "t", OptionalInt.empty(), List.of(Records.record("x")), Optional.empty(), Due.NOW);
        var request = new TransactionRequest(
                Optional.of(new RequestId(transactor, 1)), List.of(publish), List.of(), List.of());
        return broker.transactions().transact("", request).join();
    }

    private static void pass(BrokerFixture fixture, Duration time) {
        // Use small steps, so that the wall clock never appears to jump.
        for (long second = 0; second < time.toSeconds(); second++) {
            fixture.passNanoTime(Duration.ofSeconds(1));
            fixture.passTime(Duration.ofSeconds(1));
        }
    }

    @Test
    void transactorsThatWereIdleForAnHourMakeRoomForNewOnes(@TempDir Path directory) throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(directory).set("mq.retention.interval", "100ms")) {
            Broker broker = fixture.start();
            fixture.create("t", 1);
            for (int transactor = 1; transactor <= 10; transactor++) {
                commit(broker, transactor);
            }
            pass(fixture, Duration.ofMinutes(30));
            commit(broker, 11);
            MemoryAccount metadata = broker.memory().account(Share.METADATA);
            FullShare.leave(metadata, -400);
            assertThatThrownBy(() -> commit(broker, 12)).hasMessageContaining("'metadata'");

            pass(fixture, Duration.ofMinutes(31));

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsMatching(reason(Reason.LIMIT_REACHED, Reason.BROKER_BUSY))
                    .until(() -> commit(broker, 12) != null);
            assertThat(commit(broker, 11).isDuplicate()).isTrue();
        }
    }
}
