package io.mq.core.queue.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.Due;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoredRecordsTest {
    /** Together, the messages are larger than the cache of records. */
    private static final int MESSAGES = 6_000;

    private static final int BYTES = 1_000;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), disk)
            .set("mq.storage.scrub-bytes-per-second", "0")
            .set("mq.storage.segment-bytes", "64MiB");

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    @Test
    void messagesThatFallDueInRandomOrderReadAtMostThreeTimesTheirSize() {
        fixture.start();
        fixture.create("t", 1);
        Random random = new Random(1);
        for (int sent = 0; sent < MESSAGES; sent += 500) {
            IntStream.range(0, 500)
                    .mapToObj(i -> schedule(Duration.ofHours(2).plusSeconds(random.nextInt(3600))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        long before = disk.readBytes();

        fixture.passTime(Duration.ofHours(3));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> fixture.broker().topics().describe("t").messages() == MESSAGES);

        assertThat(disk.readBytes() - before).isBetween((long) MESSAGES * BYTES / 2, 3L * MESSAGES * BYTES);
    }

    private CompletableFuture<?> schedule(Duration delay) {
        return fixture.broker()
                .batchPublisher()
                .publish(
                        "t",
                        OptionalInt.of(0),
                        RecordBatch.of(List.of(Records.record("x".repeat(BYTES)))),
                        Optional.empty(),
                        new Due.After(delay));
    }
}
