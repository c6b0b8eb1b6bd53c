package io.mq.core.broker.compaction;

import static io.mq.batch.Records.record;
import static io.mq.core.broker.compaction.CleanerFixture.DAY;
import static io.mq.core.broker.compaction.CleanerFixture.tombstone;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Compression;
import io.mq.batch.Record;
import io.mq.batch.Seeds;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Compares a compacted partition with the table that all its published messages give. */
class CleanerModelTest {

    private static final List<Compression> CODECS = List.of(Compression.NONE, Compression.LZ4, Compression.ZSTD);

    @Test
    void randomHistoriesKeepTheLatestMessageOfEveryKey() {
        Seeds.forEach(8, random -> {
            try (CleanerFixture fixture = new CleanerFixture(new SimulatedDisk())) {
                run(fixture, random);
            }
        });
    }

    private static void run(CleanerFixture fixture, Random random) throws IOException {
        fixture.memory = new MemoryAccount(Share.COMPACTION, random.nextBoolean() ? 1 : 1 << 20);
        fixture.create(TopicConfig.DEFAULTS);
        int keys = 1 << random.nextInt(11);
        for (int i = 0; i < 60; i++) {
            switch (random.nextInt(12)) {
                case 0, 1 -> fixture.pass(Duration.ofHours(random.nextInt(40)));
                case 2, 3 -> fixture.plan();
                case 4, 5, 6 -> {
                    fixture.clean(random.nextInt(30));
                    fixture.assertMatchesModel();
                }
                case 7 -> {
                    fixture.node.set("mq.encryption.master-key", i < 30 ? "" : "5a".repeat(32));
                    fixture.restart(UnaryOperator.identity());
                }
                default -> publishAny(fixture, random, keys);
            }
        }
        fixture.publish(record("last", ""));
        for (int i = 0; i < 4; i++) {
            fixture.compactAfter(DAY);
        }
        fixture.assertMatchesModel();
        assertThat(fixture.offsets())
                .isEqualTo(CleanerFixture.tableOf(fixture.published.values()).values().stream()
                        .sorted()
                        .toList());
    }

    private static void publishAny(CleanerFixture fixture, Random random, int keys) {
        List<Record> records = new ArrayList<>();
        for (int i = 1 + random.nextInt(1 << random.nextInt(9)); i > 0; i--) {
            String key = "k" + random.nextInt(keys);
            records.add(
                    random.nextInt(4) == 0
                            ? tombstone(key)
                            : record(key, "v".repeat(random.nextInt(600)), new Record.Header("n", "" + i)));
        }
        fixture.publish(CODECS.get(random.nextInt(CODECS.size())), records);
    }

    /** The pass removes values and their tombstones from different segments, so only its order protects the table. */
    @Test
    void powerCutAtAnyFileOperationBringsNoDeletedKeyBack() throws IOException {
        List<SimulatedDisk> cuts = new ArrayList<>();
        Random random = new Random(1);
        CleanerFixture original = new CleanerFixture(new SimulatedDisk());
        StateImage checkpoint;
        try (original) {
            original.create(TopicConfig.DEFAULTS);
            String large = "x".repeat(40_000);
            original.publish(record("a", "1"), record("first", large));
            original.publish(tombstone("a"), record("b", "1"), record("second", large));
            original.publish(tombstone("b"), record("third", large));
            original.pass(DAY);
            original.plan();
            original.log().beginCleaning().advanceCleanPoint(7);
            original.plan();
            original.pass(DAY);
            original.plan();
            checkpoint = original.node.store().load();
            Thread cleaner = Thread.currentThread();
            original.disk.setHook((operation, path) -> {
                if (Thread.currentThread().equals(cleaner)) {
                    cuts.add(original.disk.afterPowerCut(SimulatedDisk.Survival.SOME, random));
                }
            });
            original.clean();
            original.disk.setHook((operation, path) -> {});
            assertThat(original.offsets()).containsExactly(1L, 4L, 6L);
        }
        assertThat(cuts).hasSizeGreaterThan(10);
        for (SimulatedDisk cut : cuts) {
            try (CleanerFixture fixture = new CleanerFixture(cut)) {
                fixture.published.putAll(original.published);
                fixture.node.restartWith(empty -> checkpoint);
                fixture.attach(1L << 40);
                fixture.assertMatchesModel();
                fixture.clean();
                fixture.compactAfter(DAY);
                assertThat(fixture.offsets()).containsExactly(1L, 4L, 6L);
            }
        }
    }
}
