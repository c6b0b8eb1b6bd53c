package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.DiskProbe;
import io.mq.core.file.GatedDisk;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the health that a broker reports when its disk or checkpoint store fails. */
class BrokerStatusTest {

    private final SimulatedDisk disk = new SimulatedDisk();
    private BrokerFixture fixture;

    @BeforeEach
    void startBroker() {
        fixture = new BrokerFixture(Path.of("/data/mq"), disk)
                .set("mq.checkpoint.interval", "100ms")
                .set("mq.storage.scrub-bytes-per-second", "1MiB")
                .set("mq.storage.scrub-interval", "1s");
        fixture.start();
        fixture.create("t", 1);
        fixture.publish("t", "m0");
    }

    @AfterEach
    void stopBroker() throws IOException {
        disk.setHook((operation, path) -> {});
        fixture.close();
    }

    private BrokerHealth health() {
        return fixture.broker().status().health();
    }

    private BrokerException publishRefused() {
        return (BrokerException) catchThrowableOfType(CompletionException.class, () -> fixture.publish("t", "x"))
                .getCause();
    }

    private void failFsyncs(String suffix) {
        disk.setHook((operation, path) -> {
            if (operation == Operation.FORCE && path.toString().endsWith(suffix)) {
                throw new IOException("Input/output error");
            }
        });
    }

    @Test
    void healthyBrokerReportsNoProblems() {
        assertThat(health().isLive()).isTrue();
        assertThat(health().isReady()).isTrue();
        assertThat(health().problems()).isEmpty();
        assertThat(fixture.broker().status().nodeId()).isEqualTo("test-node");
        assertThat(fixture.broker().status().dataDirectory()).isEqualTo(Path.of("/data/mq"));
    }

    @Test
    void journalFsyncFailureStopsWritesUntilRestartButAllowsReads() throws IOException {
        failFsyncs(".journal");
        BrokerException inDoubt = publishRefused();
        assertThat(inDoubt.reason()).isEqualTo(Reason.OUTCOME_UNKNOWN);
        assertThat(inDoubt).hasMessageContaining("may or may not have been committed");
        BrokerException refused = publishRefused();
        assertThat(refused.reason()).isEqualTo(Reason.JOURNAL_FAILED);
        assertThat(refused).hasMessageContainingAll("Input/output error", "until mq is restarted");
        assertThat(health().isLive()).isFalse();
        assertThat(health().isReady()).isFalse();
        assertThat(health().problems()).contains("the journal has failed; restart mq, which verifies all files");
        assertThat(fixture.fetch("t", 0, 0)).containsExactly("m0");
        disk.setHook((operation, path) -> {});
        fixture.restart();
        assertThat(health().isReady()).isTrue();
        assertThat(fixture.fetch("t", 0, 0)).startsWith("m0");
    }

    @Test
    void hungFsyncMakesASingleNodeUnreadyUntilItReturns() throws IOException {
        GatedDisk gated = new GatedDisk(new SimulatedDisk(), path -> path.endsWith("disk-probe"));
        fixture.close();
        fixture = new BrokerFixture(Path.of("/data/mq"), gated);
        fixture.start();
        gated.shut();
        DiskProbe probe = fixture.broker().status().startDiskProbe(Duration.ofMillis(100));
        try {
            gated.awaitArrival();
            fixture.passNanoTime(Duration.ofSeconds(1));
            assertThat(health().isReady()).isFalse();
            assertThat(health().isLive()).isTrue();
            assertThat(health().problems()).anyMatch(problem -> problem.startsWith("the disk is slow or has stalled"));

            gated.open();
            await().until(() -> health().isReady());
        } finally {
            gated.open();
            probe.close();
        }
    }

    @Test
    void segmentFsyncFailureStopsWrites() throws IOException {
        failFsyncs(".log");
        fixture.publish("t", "m1");
        await().until(() -> !health().isLive());
        assertThat(publishRefused().reason()).isEqualTo(Reason.JOURNAL_FAILED);
        disk.setHook((operation, path) -> {});
        fixture.restart();
        assertThat(fixture.fetch("t", 0, 0)).containsExactly("m0", "m1");
    }

    @Test
    void checkpointFailureIsReportedUntilCheckpointSucceeds() {
        fixture.store().failWith(new IOException("database is broken"));
        fixture.publish("t", "m1");
        await().untilAsserted(() -> assertThat(health().problems())
                .anyMatch(problem -> problem.equals("checkpoints fail: database is broken")));
        await().untilAsserted(() ->
                assertThat(health().problems()).anyMatch(problem -> problem.startsWith("the last checkpoint is ")));
        assertThat(health().isReady()).isTrue();
        assertThat(fixture.broker().status().replayableJournalBytes()).isPositive();
        fixture.store().failWith(null);
        await().untilAsserted(() -> assertThat(health().problems()).isEmpty());
        assertThat(fixture.broker().status().checkpointAge()).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    @Tag("slow")
    void scrubberDetectsCorruptMessage() {
        Path segment = disk.files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .findFirst()
                .orElseThrow();
        disk.flipBit(segment, 8 * 85);
        await().until(() -> fixture.broker().status().corruptionCount() == 1);
        assertThat(health().problems())
                .singleElement()
                .asString()
                .startsWith("stored messages are damaged: " + segment + "@0: batch records CRC");
        long passes = fixture.broker().status().scrubPasses();
        await().until(() -> fixture.broker().status().scrubPasses() > passes + 1);
        assertThat(fixture.broker().status().corruptionCount())
                .as("distinct corruptions")
                .isEqualTo(1);
    }

    @Test
    void segmentWriteOnFullDiskStopsPublishingUntilSpaceIsFreed() {
        disk.setCapacity(0);
        assertThat(fixture.publish("t", "m1").offset()).isEqualTo(1);
        assertThat(fixture.broker().status().isDiskFull()).isTrue();
        assertThat(catchThrowableOfType(
                                BrokerException.class,
                                () -> fixture.broker()
                                        .publisher()
                                        .publish(BrokerFixture.request("t", Records.record("x"))))
                        .reason())
                .isEqualTo(Reason.DISK_FULL);
        disk.setCapacity(Long.MAX_VALUE);
        await().until(() -> !fixture.broker().status().isDiskFull());
        assertThat(fixture.publish("t", "m2").offset()).isEqualTo(2);
        assertThat(fixture.fetch("t", 0, 0)).containsExactly("m0", "m1", "m2");
    }
}
