package io.mq.ejb.derby;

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
import java.sql.SQLException;
import java.util.LinkedHashSet;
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
            int schema = query(copy, directory, Schema::version);
            // An old schema is not upgraded, because its scripts could need damaged pages.
            Set<String> present = query(copy, directory, Schema::tables);
            Set<StateTable<?, ?>> unreadable = new LinkedHashSet<>();
            StateImage image = query(copy, directory, DerbyCheckpointStore::loadPosition);
            for (CheckpointTable<?, ?> table : DerbyCheckpointStore.TABLES) {
                StateImage before = image;
                try {
                    image = present.contains(table.table().name())
                            ? query(copy, directory, connection -> table.load(connection, before))
                            : before;
                } catch (CorruptFileException e) {
                    unreadable.add(table.table());
                }
            }
            if (schema <= Schema.PREVIOUS && unreadable.contains(FeatureLevel.NUMBERS)) {
                unreadable.addAll(NumberRows.TABLES);
            }
            return Optional.of(new Readers.Checkpoint(NumberRows.unfold(image), unreadable));
        } finally {
            DerbyDatabase.deleteTree(temporary);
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
