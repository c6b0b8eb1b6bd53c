package io.mq.core.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.config.Configuration;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.objectstore.MemoryObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoredSnapshotsTest {

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private StoredSnapshots takeSnapshot(boolean isDamaged) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        MemoryObjectStore store = new MemoryObjectStore();
        try (BrokerFixture node = SampleSnapshot.node(Path.of("/data"), disk).withObjectStore(store)) {
            node.start();
            node.create("orders", 1);
            node.publish("orders", "first");
            node.publish("orders", "second");
            node.restart();
            if (isDamaged) {
                Path segment = disk.files().stream()
                        .filter(file -> file.toString().endsWith(".log"))
                        .findFirst()
                        .orElseThrow();
                disk.flipBit(segment, 8 * disk.size(segment) - 1);
            }
            SampleSnapshot.snapshot(node.broker());
            PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
            Configuration configuration = Configuration.read(Set.of(), key -> Optional.empty());
            BrokerPlatform platform = BrokerPlatform.real(BrokerListener.NONE);
            return new StoredSnapshots(
                    new OfflineContext(configuration, platform, directory -> node.store(), out, out, path -> {}),
                    store);
        }
    }

    @Test
    void soundSnapshotIsComplete() throws IOException {
        takeSnapshot(false).printVerification("", true);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("is complete");
    }

    @Test
    void snapshotThatLacksMessagesFailsVerification() throws IOException {
        StoredSnapshots snapshots = takeSnapshot(true);

        assertThatThrownBy(() -> snapshots.printVerification("", true))
                .isInstanceOfSatisfying(
                        StartupException.class, e -> assertThat(e.failure()).isEqualTo(StartupFailure.CORRUPT_DATA))
                .hasMessageContaining("cannot be restored in full");
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("Warning: orders-1/0/")
                .doesNotContain("is complete");
    }
}
