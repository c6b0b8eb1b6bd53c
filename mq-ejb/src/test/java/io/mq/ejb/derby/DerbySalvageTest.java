package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.NioDisk;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.recover.Readers;
import io.mq.core.state.log.LogGaps;
import io.mq.core.state.log.Logs;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DerbySalvageTest {

    @Test
    void damagedPageCostsOnlyItsTable(@TempDir Path directory) throws IOException {
        Topic topic = new Topic(1, "unmistakable", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);
        StateImage rest =
                new StateImage(LogPosition.of(7), 2).with(Logs.LOGS, Map.of(topic.partition(0), LogState.NEW));
        try (CheckpointStore store = new TemplateCheckpointStore(directory)) {
            store.replace(rest.with(Catalog.TOPICS, Map.of(1, topic)));
        }
        for (Path file : new NioDisk().list(directory.resolve("derby/seg0"))) {
            damage(file, "unmistakable");
        }

        assertThat(DerbySalvage.read(directory)).contains(new Readers.Checkpoint(rest, Set.of(Catalog.TOPICS)));

        // This file is SYS.SYSTABLES. Its last page describes the newer tables and the schema version.
        StateTable<?, ?> newest = LogGaps.ACCEPTED;
        damage(directory.resolve("derby/seg0/c60.dat"), newest.name().toUpperCase(Locale.ROOT));
        Readers.Checkpoint found = DerbySalvage.read(directory).orElseThrow();
        assertThat(found.unreadable()).contains(newest);
        assertThat(found.image().rows(Logs.LOGS)).isEqualTo(rest.rows(Logs.LOGS));

        new NioDisk().deleteTree(directory.resolve("derby/seg0"));
        assertThatThrownBy(() -> DerbySalvage.read(directory)).isInstanceOf(CorruptFileException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.RELEASE_0_6, FeatureLevels.RELEASE_0_7})
    void schemaShowsWhetherTheTablesBesideALostFeatureLevelAreMigrated(int level, @TempDir Path directory)
            throws IOException {
        try (CheckpointStore store = new TemplateCheckpointStore(directory)) {
            store.replace(new StateImage(LogPosition.of(7), 2)
                    .with(FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, (long) level)));
        }
        for (Path file : new NioDisk().list(directory.resolve("derby/seg0"))) {
            damage(file, FeatureLevel.LEVEL);
        }

        Readers.Checkpoint found = DerbySalvage.read(directory).orElseThrow();

        assertThat(found.unreadable()).contains(FeatureLevel.NUMBERS);
        assertThat(FeatureLevel.of(found.image()))
                .isEqualTo(level == FeatureLevels.RELEASE_0_7 ? level : FeatureLevels.FIRST);
    }

    @Test
    void tablesOfOtherReleasesAreNoDamage(@TempDir Path directory) throws Exception {
        try (CheckpointStore store = new TemplateCheckpointStore(directory)) {
            store.replace(new StateImage(LogPosition.of(7), 2));
        }
        execute(directory, "DROP TABLE " + LogGaps.ACCEPTED.name());
        assertThat(DerbySalvage.read(directory).orElseThrow().unreadable()).isEmpty();

        execute(directory, "DROP TABLE checkpoint", "UPDATE schema_version SET version = 99");
        assertThatThrownBy(() -> DerbySalvage.read(directory)).hasMessageContaining("start the newer mq");
    }

    private static void execute(Path directory, String... statements) throws Exception {
        try (DerbyDatabase database = new DerbyDatabase(directory.resolve(DerbyCheckpointStore.DATABASE))) {
            database.transact(connection -> {
                try (Statement statement = connection.createStatement()) {
                    for (String sql : statements) {
                        statement.executeUpdate(sql);
                    }
                }
                return null;
            });
        }
    }

    private static void damage(Path file, String text) throws IOException {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, content.replace(text, "?".repeat(text.length())), StandardCharsets.ISO_8859_1);
    }
}
