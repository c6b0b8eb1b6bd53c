package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.journal.FileJournal;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FullDiskStartTest {

    private static final Path ROOT = Path.of("/data");
    private static final String PAYLOAD = "x".repeat(20_000);

    private SimulatedDisk disk = new SimulatedDisk();
    private BrokerFixture fixture = new BrokerFixture(ROOT, disk);

    @BeforeEach
    void start() {
        fixture.start();
        fixture.create("t", 1);
        for (int i = 0; i < 10; i++) {
            fixture.publish("t", PAYLOAD);
        }
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private void crashAndStartOnAFullDisk(Survival survival) throws IOException {
        StateImage checkpoint;
        // The lock keeps a checkpoint from deleting files between the two copies.
        SimulatedDisk old = disk;
        synchronized (old) {
            checkpoint = fixture.store().load();
            disk = old.afterPowerCut(survival, new Random(1));
        }
        fixture.close();
        disk.setCapacity(Long.MAX_VALUE - disk.usableBytes(ROOT));
        fixture = new BrokerFixture(ROOT, disk);
        fixture.replace(checkpoint);
        fixture.start();
    }

    @ParameterizedTest
    @EnumSource(Survival.class)
    void nodeStartsRepeatedlyAndThenFreesSpace(Survival survival) throws IOException {
        for (int round = 1; round <= 4; round++) {
            crashAndStartOnAFullDisk(survival);
            assertThat(fixture.fetch("t", 0, 0)).hasSize(10);
            fixture.broker().groups().commit("g", "t", 0, round, "").join();
        }

        fixture.broker().topics().delete("t").join();

        await().until(() -> !disk.exists(ROOT.resolve("shards/0/topics/t-1")));
    }

    @Test
    void smallJournalFilesTakeTheLargestMessageOnceThereIsSpace() throws IOException {
        fixture.close();
        FileJournal.releaseUnusedSpace(disk, ROOT.resolve("journal"));
        disk.setCapacity(Long.MAX_VALUE - disk.usableBytes(ROOT) + 50_000);
        fixture.start();
        disk.setCapacity(Long.MAX_VALUE);

        fixture.publish("t", "y".repeat(250_000));

        // The replay needs the space of the next file, which is preallocated in the background.
        await().until(() -> disk.list(ROOT.resolve("journal")).stream()
                .anyMatch(file -> disk.durableContent(file).orElse(new byte[0]).length == 1 << 20));
        crashAndStartOnAFullDisk(Survival.NOTHING);
        assertThat(fixture.fetch("t", 0, 0)).hasSize(11);
    }

    @Test
    void onlyDisposableFilesAreDeletedAndOnlyIfSpaceIsLow() throws IOException {
        List<Path> disposable = Stream.of(
                        "reserve",
                        "tier-cache/a",
                        "outgoing/1",
                        "incoming/topics/a",
                        "journal/00000000000000000009.spare",
                        "shards/0/topics/t-1/0/00000000000000000000.rewritten")
                .map(ROOT::resolve)
                .toList();
        List<Path> needed = List.of(ROOT.resolve("shards/1/incoming/complete"), ROOT.resolve("set-aside/a"));
        SimulatedDisk other = new SimulatedDisk();
        try (DataDirectory directory = DataDirectory.open(other, ROOT, () -> "n", Instant.EPOCH)) {
            for (Path file : Stream.concat(disposable.stream(), needed.stream()).toList()) {
                other.createDirectories(file.getParent());
                other.replace(file, new byte[1]);
            }
            assertThat(DisposableFiles.releaseIfLow(directory, fixture.config()))
                    .isEmpty();
            other.setCapacity(1000);

            assertThat(DisposableFiles.releaseIfLow(directory, fixture.config()))
                    .isPresent();
        }

        assertThat(other.files()).containsAll(needed).doesNotContainAnyElementsOf(disposable);
    }
}
