package io.mq.ejb.derby;

import io.mq.core.command.FeatureLevels;
import io.mq.core.error.StartupException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.recover.Readers;
import io.mq.core.state.legacy.NumberRows;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the intact tables of a checkpoint database for {@code mq recover}, from a temporary copy. */
final class DerbySalvage {

    private DerbySalvage() {}

    static Optional<Readers.Checkpoint> read(Path directory) throws IOException {
        Path database = directory.resolve(DerbyCheckpointStore.DATABASE);
        if (Files.notExists(database)) {
            return Optional.empty();
        }
        Path temporary = DerbyInspection.temporaryDirectory("mq-recover");
        DerbySystem.start(temporary);
        // DerbyDatabase.open() would refuse the whole database because of one bad page. Derby verifies each page it
        // reads.
        try (DerbyDatabase copy =
                new DerbyDatabase(DerbyInspection.copy(database, temporary.resolve(database.getFileName())))) {
            Set<StateTable<?, ?>> unreadable = new LinkedHashSet<>();
            StateImage image;
            try {
                image = query(copy, directory, DerbyCheckpointStore::loadPosition);
            } catch (CorruptFileException e) {
                // A newer schema must be refused, and not count as damage.
                findSchema(copy, directory);
                throw e;
            }
            for (CheckpointTable<?, ?> table : DerbyCheckpointStore.TABLES) {
                StateImage before = image;
                try {
                    image = query(copy, directory, connection -> loadIfPresent(table, connection, before));
                } catch (CorruptFileException e) {
                    unreadable.add(table.table());
                }
            }
            // This comes last, because Derby cannot boot again after it has met a damaged page of its own catalog.
            int schema = findSchema(copy, directory);
            if (unreadable.contains(FeatureLevel.NUMBERS)) {
                if (schema <= Schema.PREVIOUS) {
                    unreadable.addAll(NumberRows.TABLES);
                } else {
                    // The schema proves this level. Without it, the recovery would migrate the other tables again.
                    image = image.with(
                            FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, (long) FeatureLevels.RELEASE_0_7));
                }
            }
            return Optional.of(new Readers.Checkpoint(NumberRows.unfold(image), unreadable));
        } finally {
            DerbyDatabase.deleteTree(temporary);
        }
    }

    /** If the version is unreadable, the feature level still reveals a newer release. */
    private static int findSchema(DerbyDatabase database, Path directory) throws IOException {
        try {
            return query(database, directory, Schema::version);
        } catch (CorruptFileException e) {
            return Schema.PREVIOUS;
        }
    }

    /** Upgrading an old schema, or listing its tables, could need damaged pages that this table does not. */
    private static StateImage loadIfPresent(CheckpointTable<?, ?> table, Connection connection, StateImage image)
            throws SQLException {
        try {
            return table.load(connection, image);
        } catch (SQLException e) {
            if (Schema.TABLE_MISSING.equals(e.getSQLState())) {
                return image;
            }
            throw e;
        }
    }

    private static <T> T query(DerbyDatabase database, Path directory, DerbyDatabase.Transaction<T> work)
            throws IOException {
        try {
            return database.transact(work);
        } catch (StartupException newerSchema) {
            throw newerSchema;
        } catch (SQLException | RuntimeException e) {
            throw DerbyFailures.ofReading(directory, e);
        }
    }
}
