package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.Deltas;
import io.mq.core.file.DiskFullException;
import io.mq.core.message.PartitionId;
import io.mq.core.state.group.GroupOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs Derby on a real file system that is filled up by other files. The tests need root to mount the file system. */
@Tag("slow")
class DerbyDiskFullTest {

    private final Deltas small = offsets(1);

    /** A delta that exceeds the space that Derby preallocates for its log. */
    private final Deltas large = offsets(300);

    @TempDir
    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString()) == 0,
                "only root may mount a file system");
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "-l", disk.toString());
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor();
    }

    private static Deltas offsets(int count) {
        Deltas deltas = Deltas.at(count, 2);
        for (int i = 0; i < count; i++) {
            deltas.with(new GroupOffset("g", new PartitionId(1, i), count, "m".repeat(10_000), Instant.EPOCH));
        }
        return deltas;
    }

    private void fillExcept(int freeBytes) throws IOException {
        free();
        Files.write(
                disk.resolve("filler"), new byte[(int) Math.max(0, disk.toFile().getUsableSpace() - freeBytes)]);
    }

    private void free() throws IOException {
        Files.deleteIfExists(disk.resolve("filler"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8192, 1_500_000})
    void saveSucceedsOnceSpaceIsFreed(int freeBytes) throws IOException {
        try (CheckpointStore store = new TemplateCheckpointStore(disk)) {
            store.save(small.delta());
            for (int attempt = 0; attempt < 3; attempt++) {
                fillExcept(attempt == 0 ? freeBytes : 0);
                assertThatThrownBy(() -> store.save(large.delta())).isInstanceOf(DiskFullException.class);
            }
            free();

            store.save(large.delta());
        }
        try (CheckpointStore store = DerbyCheckpointStore.open(disk)) {
            assertThat(store.load().equals(large.image())).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096, 50_000, 1_500_000, 3_000_000})
    void startAfterFailedSaveReportsFullDiskRatherThanCorruption(int freeBytes) throws IOException {
        try (CheckpointStore store = new TemplateCheckpointStore(disk)) {
            store.save(small.delta());
            fillExcept(freeBytes);
            assertThatThrownBy(() -> store.save(large.delta())).isInstanceOf(DiskFullException.class);
        }
        fillExcept(0);
        try (CheckpointStore store = DerbyCheckpointStore.open(disk)) {
            assertThatThrownBy(store::load).isInstanceOf(DiskFullException.class);
            free();

            assertThat(store.load()).isEqualTo(small.image());
        }
    }

    @Test
    void tableRebuildDoesNotTakeTheLastFreeSpace() throws IOException {
        try (CheckpointStore store = new TemplateCheckpointStore(disk)) {
            store.save(large.delta());
        }
        try (DerbyDatabase database = new DerbyDatabase(disk.resolve(DerbyCheckpointStore.DATABASE))) {
            fillExcept(1_500_000);

            new TableRebuilder().afterSave(database, TableRebuilderTest.causingRebuild(1));

            assertThat(disk.toFile().getUsableSpace()).isGreaterThan(1_000_000);
            free();
        }
        try (CheckpointStore store = DerbyCheckpointStore.open(disk)) {
            assertThat(store.load().equals(large.image())).isTrue();
        }
    }

    @Test
    void databaseThatBootedReadOnlyBecomesWritable() throws IOException {
        try (CheckpointStore store = new TemplateCheckpointStore(disk)) {
            store.save(small.delta());
        }
        fillExcept(0);
        try (CheckpointStore store = DerbyCheckpointStore.open(disk)) {
            assertThatThrownBy(() -> store.save(small.delta())).isInstanceOf(DiskFullException.class);
            free();

            store.save(small.delta());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8192, 1_300_000})
    void creationReportsTheFullDiskAndCanBeRepeated(int freeBytes) throws IOException {
        fillExcept(freeBytes);
        try (CheckpointStore store = DerbyCheckpointStore.open(disk)) {
            assertThatThrownBy(() -> store.save(small.delta())).isInstanceOf(DiskFullException.class);
            free();

            store.save(small.delta());
        }
    }
}
