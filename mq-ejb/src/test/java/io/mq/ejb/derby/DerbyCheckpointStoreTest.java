package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.User;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.CheckpointStoreContract;
import io.mq.core.checkpoint.Deltas;
import io.mq.core.command.LogPosition;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.access.AccessState;
import io.mq.core.state.group.GroupFences;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.producer.ProducerState;
import io.mq.core.state.producer.ProducerStates;
import io.mq.core.state.store.RetentionHoldState;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.derby.jdbc.EmbeddedDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the checkpoint store contract against Derby, and tests Derby-specific behaviour. */
class DerbyCheckpointStoreTest extends CheckpointStoreContract {

    @Override
    protected CheckpointStore open(Path directory) throws IOException {
        return new TemplateCheckpointStore(directory);
    }

    @Test
    void newDatabaseHasTheUsualModeSoThatTheDataDirectorysGroupCanReadIt() throws IOException {
        Path checkpoint = temporary.resolve("checkpoint");
        try (CheckpointStore store = DerbyCheckpointStore.open(checkpoint)) {
            store.replace(StateImage.EMPTY);
        }

        assertThat(Files.getPosixFilePermissions(checkpoint.resolve(DerbyCheckpointStore.DATABASE)))
                .isEqualTo(Files.getPosixFilePermissions(Files.createDirectory(temporary.resolve("usual"))));
    }

    /**
     * The save fails on a group offset. Offsets are written after topics and logs, so those changes have reached Derby
     * and must be rolled back.
     */
    @Test
    void failedSaveIsRolledBack() throws IOException {
        Topic orders = topic(1, "orders");
        Topic other = topic(2, "other");
        GroupOffset before = new GroupOffset("g", orders.partition(0), 1, "before", Instant.EPOCH);
        GroupOffset unsavable = new GroupOffset(
                "a name that the column has no room for".repeat(10), other.partition(0), 1, "", Instant.EPOCH);
        StateDelta bad = Deltas.at(2, 3)
                .without(orders)
                .with(other)
                .with(new PartitionId(2, 0), LogState.NEW)
                .with(unsavable)
                .delta();
        Deltas good = Deltas.at(1, 2)
                .with(orders)
                .with(orders.partition(0), LogState.NEW)
                .with(before);
        StateImage expected = good.image();

        try (CheckpointStore store = open(temporary.resolve("derby"))) {
            store.save(good.delta());

            assertThatThrownBy(() -> store.save(bad))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("written");

            assertThat(store.load()).isEqualTo(expected);
        }
        try (CheckpointStore again = open(temporary.resolve("derby"))) {
            assertThat(again.load()).isEqualTo(expected);
        }
    }

    @Test
    void derbyDoesNotWriteItsLogIntoTheWorkingDirectory() throws IOException {
        try (CheckpointStore store = open(temporary.resolve("derby"))) {
            store.save(Deltas.at(1, 2).with(topic(1, "orders")).delta());
        }

        assertThat(Files.exists(Path.of("derby.log"))).isFalse();
    }

    /** Schema 1 predates idempotent producers, schema 2 the {@code validate_compressed} column, and 5 the feature level. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, Schema.PREVIOUS})
    void olderSchemaIsUpgradedWithoutDataLoss(int schema) throws IOException, SQLException {
        Path directory = temporary.resolve("old");
        createEarlier(directory, schema);
        Topic orders = topic(1, "orders");
        Topic altered = orders.with(
                4, new TopicConfig(Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.of(true)));
        ProducerState producer = new ProducerState(7, 1, 1);

        try (CheckpointStore store = open(directory)) {
            assertThat(store.load()).isEqualTo(Deltas.at(1, 2).with(orders).image());
            store.save(Deltas.at(2, 2).with(altered).with(producer).delta());
        }
        try (CheckpointStore store = open(directory)) {
            assertThat(store.load().rows(Catalog.TOPICS).values()).containsExactly(altered);
            assertThat(store.load().rows(ProducerStates.PRODUCERS).values()).containsExactly(producer);
        }
    }

    /** Version 0.3.0 could write a user with a very long list of roles to its journal, but not to its schema 11. */
    @Test
    void columnsAreWidenedWithoutDataLoss() throws IOException, SQLException {
        Path directory = temporary.resolve("old");
        AccessEntry small = new User("bob", Optional.of("hash"), Set.of("r".repeat(31_000)), "").toEntry();
        AccessEntry large = new User("ada", Optional.empty(), Set.of("r".repeat(33_300)), "").toEntry();
        createEarlier(directory, 11);
        transact(directory, connection -> {
            new CheckpointTable<>(AccessState.ENTRIES).save(connection, put(AccessState.ENTRIES, small.key(), small));
            return null;
        });

        try (CheckpointStore store = open(directory)) {
            store.save(put(AccessState.ENTRIES, large.key(), large));

            assertThat(store.load().rows(AccessState.ENTRIES).values()).containsExactlyInAnyOrder(small, large);
        }
    }

    @Test
    void numberRowsMoveToTheirTablesOnlyWithTheSaveThatRaisesTheLevel() throws IOException, SQLException {
        Path directory = temporary.resolve("derby");
        StateDelta raise = put(FeatureLevel.NUMBERS, FeatureLevel.LEVEL, 11L);
        GroupOffset unsavable = new GroupOffset("g".repeat(300), new PartitionId(1, 0), 1, "", Instant.EPOCH);
        try (CheckpointStore store = open(directory)) {
            store.save(put(FeatureLevel.NUMBERS, FeatureLevel.LEVEL, 10L));
            store.save(put(GroupFences.TABLE, 3, 4L));
            store.save(put(RetentionHoldState.TABLE, SingleRow.Key.ONLY, new RetentionHoldState.Hold(5, true)));
            store.save(put(RetentionHoldState.TABLE, SingleRow.Key.ONLY, new RetentionHoldState.Hold(6, false)));
            assertThatIOException()
                    .isThrownBy(
                            () -> store.save(raise.followedBy(put(GroupOffsets.OFFSETS, unsavable.key(), unsavable))));
        }
        assertStored(directory, 20, Map.of("feature_level", 10L, "group_fence/3", 4L, "retention_hold", 6L));

        StateImage before;
        try (CheckpointStore store = open(directory)) {
            before = store.load();
            store.save(raise);
            assertThat(store.load()).isEqualTo(before.withChanges(FeatureLevel.NUMBERS, raise));
            assertThat(store.load().rows(GroupFences.TABLE)).isEqualTo(Map.of(3, 4L));
        }
        assertStored(directory, 21, Map.of("feature_level", 11L));

        // A snapshot from a shard that has not been raised yet.
        try (CheckpointStore store = open(directory)) {
            store.replace(before);
        }
        assertStored(directory, 20, Map.of("feature_level", 10L, "group_fence/3", 4L, "retention_hold", 6L));
        try (CheckpointStore store = open(directory)) {
            store.save(raise);
        }
        assertStored(directory, 21, Map.of("feature_level", 11L));
    }

    private static void assertStored(Path directory, int schema, Map<String, Long> numbers)
            throws IOException, SQLException {
        transact(directory, connection -> {
            assertThat(Schema.version(connection)).isEqualTo(schema);
            assertThat(new CheckpointTable<>(FeatureLevel.NUMBERS)
                            .load(connection, StateImage.EMPTY)
                            .rows(FeatureLevel.NUMBERS))
                    .isEqualTo(numbers);
            return null;
        });
    }

    private static void transact(Path directory, DerbyDatabase.Transaction<Void> work)
            throws IOException, SQLException {
        try (DerbyDatabase database = new DerbyDatabase(directory.resolve(DerbyCheckpointStore.DATABASE))) {
            database.transact(work);
        }
    }

    private static <K, V> StateDelta put(StateTable<K, V> table, K key, V value) {
        return new StateDelta.Builder()
                .add(table, new TableDelta<>(Set.of(), Map.of(key, value)))
                .at(LogPosition.of(1));
    }

    /** Creates a database with one topic, as a version with the given schema would have saved it. */
    private static void createEarlier(Path directory, int schema) throws IOException, SQLException {
        Files.createDirectories(directory);
        DerbySystem.start(directory);
        EmbeddedDataSource source = new EmbeddedDataSource();
        source.setDatabaseName(directory.resolve("derby").toString());
        source.setCreateDatabase("create");
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            Schema.moveTo(connection, schema);
            statement.executeUpdate("""
                    INSERT INTO topic (topic_id, name, partitions, segment_bytes, created_at_ms)
                    VALUES (1, 'orders', 4, 4096, 0)""");
            statement.executeUpdate("UPDATE checkpoint SET applied_index = 1, next_topic_id = 2");
        }
        source.setCreateDatabase(null);
        source.setShutdownDatabase("shutdown");
        assertThatThrownBy(source::getConnection).hasMessageContaining("shutdown");
    }

    private static Topic topic(int id, String name) {
        return new Topic(id, name, 4, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
    }
}
