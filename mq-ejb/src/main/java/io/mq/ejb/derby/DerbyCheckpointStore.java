package io.mq.ejb.derby;

import io.mq.core.broker.Inspection;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.command.LogPosition;
import io.mq.core.error.StartupException;
import io.mq.core.recover.Readers;
import io.mq.core.state.StateTables;
import io.mq.core.state.legacy.NumberRows;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Stores the checkpoint in an embedded Derby database. Each checkpoint is saved in one transaction. */
public final class DerbyCheckpointStore implements CheckpointStore {

    static final String DATABASE = "derby";

    /** The Derby table for each {@link StateTable}. */
    static final List<CheckpointTable<?, ?>> TABLES = StateTables.ALL.stream()
            .<CheckpointTable<?, ?>>map(CheckpointTable::new)
            .toList();

    private final Path directory;
    private final TableRebuilder rebuilder = new TableRebuilder();

    /** Opened lazily; null until the first use. */
    private DerbyDatabase database;

    private boolean isClosed;

    private DerbyCheckpointStore(Path directory) {
        this.directory = directory;
    }

    /** Opens the store in a dedicated directory. The first save creates the database. */
    public static DerbyCheckpointStore open(Path directory) {
        return new DerbyCheckpointStore(directory);
    }

    /** Stops the Derby engine. Call this when the application stops, after closing all stores. */
    public static void stopEngine() {
        DerbySystem.stop();
    }

    /** Returns an opener for offline commands, and turns off {@code derby.log} for the whole process. */
    public static CheckpointStore.Opener withoutLog() {
        DerbySystem.discardLog();
        return DerbyCheckpointStore::open;
    }

    /**
     * Runs {@code mq inspect}. This is the entry point for the launcher, which loads this class through a separate
     * class loader.
     *
     * @see Inspection#run
     */
    public static int inspect(String dataDirectory, PrintStream out, PrintStream errors) throws IOException {
        DerbySystem.discardLog();
        return Inspection.run(dataDirectory, DerbyInspection::read, out, errors);
    }

    /** Implements {@link Readers.Checkpoints#read}. */
    public static Optional<Readers.Checkpoint> salvage(Path directory) throws IOException {
        return DerbySalvage.read(directory);
    }

    private DerbyDatabase database() throws IOException, SQLException {
        if (isClosed) {
            throw new IOException("the checkpoint store in %s is closed".formatted(directory));
        }
        if (database == null) {
            database = DerbyDatabase.open(directory.resolve(DATABASE));
        }
        return database;
    }

    @Override
    public boolean exists() {
        return database != null || !Files.notExists(directory.resolve(DATABASE));
    }

    @Override
    public StateImage load() throws IOException {
        return exists() ? read(DerbyCheckpointStore::load) : StateImage.EMPTY;
    }

    @Override
    public <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) throws IOException {
        if (NumberRows.TABLES.contains(table)) {
            CheckpointStore.super.scan(table, visitor);
        } else if (exists()) {
            read(connection -> {
                new CheckpointTable<>(table).scan(connection, visitor);
                return null;
            });
        }
    }

    private <T> T read(DerbyDatabase.Transaction<T> work) throws IOException {
        try {
            return database().transact(work);
        } catch (StartupException newerSchema) {
            throw newerSchema;
        } catch (SQLException | RuntimeException e) {
            throw DerbyFailures.ofReading(directory, e);
        }
    }

    /** Returns an image without rows. */
    static StateImage loadPosition(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT applied_term, applied_index, next_topic_id FROM checkpoint")) {
            row.next();
            return new StateImage(new LogPosition(row.getLong(1), row.getLong(2)), row.getInt(3));
        }
    }

    static StateImage load(Connection connection) throws SQLException {
        StateImage image = loadPosition(connection);
        for (CheckpointTable<?, ?> table : TABLES) {
            image = table.load(connection, image);
        }
        return NumberRows.unfold(image);
    }

    @Override
    public void save(StateDelta delta) throws IOException {
        write(connection -> {
            List<StateTable<?, ?>> saved =
                    Schema.version(connection) == Schema.PREVIOUS ? saveNumberRows(connection, delta) : List.of();
            for (CheckpointTable<?, ?> table : TABLES) {
                if (!saved.contains(table.table())) {
                    table.save(connection, delta);
                }
            }
            savePosition(connection, delta.applied(), delta.nextTopicId());
            return null;
        });
        rebuilder.afterSave(database, delta);
    }

    /**
     * Saves the changes to the tables that the previous release keeps as {@link NumberRows}, and returns those tables. If
     * the delta raises the feature level, this transaction also moves the rows to their own tables.
     */
    private static List<StateTable<?, ?>> saveNumberRows(Connection connection, StateDelta delta)
            throws SQLException, IOException {
        StateImage stored = new CheckpointTable<>(FeatureLevel.NUMBERS).load(connection, StateImage.EMPTY);
        StateImage changed = NumberRows.unfold(stored);
        for (StateTable<?, ?> table : NumberRows.TABLES) {
            changed = changed.withChanges(table, delta);
        }
        StateImage next = prepareForm(connection, changed);
        for (CheckpointTable<?, ?> table : TABLES) {
            table.change(connection, stored, next);
        }
        return NumberRows.TABLES;
    }

    /** Gives the database the schema version for an image's feature level, and returns the image in that version's form. */
    private static StateImage prepareForm(Connection connection, StateImage image) throws SQLException, IOException {
        boolean isForPreviousRelease = NumberRows.isForPreviousRelease(image);
        Schema.moveTo(connection, isForPreviousRelease ? Schema.PREVIOUS : Schema.VERSION);
        return isForPreviousRelease ? NumberRows.fold(image) : image;
    }

    private void write(DerbyDatabase.Transaction<Void> changes) throws IOException {
        try {
            boolean hasResidue = database().transact(connection -> {
                boolean hadPlainTexts = PlaintextEraser.mayHavePlainTexts(connection);
                changes.run(connection);
                return PlaintextEraser.review(connection, hadPlainTexts);
            });
            if (hasResidue) {
                PlaintextEraser.erase(database);
            }
        } catch (SQLException e) {
            throw DerbyFailures.ofWriting(directory, e);
        }
    }

    private static void savePosition(Connection connection, LogPosition applied, int nextTopicId) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(
                "UPDATE checkpoint SET applied_term = ?, applied_index = ?, next_topic_id = ?")) {
            update.setLong(1, applied.term());
            update.setLong(2, applied.index());
            update.setInt(3, nextTopicId);
            update.executeUpdate();
        }
    }

    @Override
    public void replace(StateImage image) throws IOException {
        write(connection -> {
            StateImage stored = prepareForm(connection, image);
            for (CheckpointTable<?, ?> table : TABLES) {
                table.replace(connection, stored);
            }
            savePosition(connection, image.applied(), image.nextTopicId());
            return null;
        });
    }

    @Override
    public void close() {
        if (!isClosed && database != null) {
            database.close();
        }
        isClosed = true;
    }
}
