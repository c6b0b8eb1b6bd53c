package io.mq.ejb.derby;

import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Erases unencrypted messages from the database's files after encryption has been enabled. Prepared transactions and
 * schedules put messages into the checkpoint, and Derby keeps the bytes of a deleted row in its free pages and its log.
 *
 * <p>The table {@code plaintext_residue} has a row from the first save of an unencrypted message until the erasure is
 * complete. So the next save repeats an erasure that a crash has interrupted.
 */
final class PlaintextEraser {

    private static final Logger LOG = System.getLogger(PlaintextEraser.class.getName());

    /** Derby starts a new log file only when the current one has 1 MiB, and deletes only whole files. */
    private static final int LOG_FILE_BYTES = 1 << 20;

    private PlaintextEraser() {}

    /** Runs in the transaction of a save, after its changes. Returns whether {@link #erase} should follow. */
    static boolean review(Connection connection) throws SQLException {
        List<String> tables = tablesWithMessages(connection);
        if (tables.isEmpty()) {
            return false;
        }
        boolean hasResidue = hasRow(connection, "plaintext_residue");
        boolean hasPlaintext = false;
        for (String table : tables) {
            hasPlaintext |= hasRow(connection, table + " WHERE plain_bytes > 0");
        }
        if (!hasPlaintext) {
            return hasResidue
                    && TopicKeys.masterKeyId(
                                    new CheckpointTable<>(FeatureLevel.NUMBERS).load(connection, StateImage.EMPTY))
                            .isPresent();
        }
        if (!hasResidue) {
            execute(connection, "INSERT INTO plaintext_residue VALUES (NULL)");
        }
        return false;
    }

    /** Logs a failure instead of throwing it, because the checkpoint is already saved. */
    static void erase(DerbyDatabase database) {
        try {
            for (String table : database.transact(PlaintextEraser::tablesWithMessages)) {
                database.transact(connection ->
                        execute(connection, "CALL SYSCS_UTIL.SYSCS_COMPRESS_TABLE('APP', '" + table + "', 1)"));
            }
            database.transact(PlaintextEraser::fillLogFile);
            database.transact(connection -> execute(connection, "CALL SYSCS_UTIL.SYSCS_CHECKPOINT_DATABASE()"));
            database.transact(connection -> execute(connection, "DELETE FROM plaintext_residue"));
        } catch (SQLException | IOException e) {
            LOG.log(
                    Level.WARNING,
                    "Unencrypted messages may remain in the checkpoint's files; the next checkpoint tries again to erase them",
                    e);
        }
    }

    private static List<String> tablesWithMessages(Connection connection) throws SQLException {
        int version = Schema.version(connection);
        return Stream.of(Transactions.ROWS, ScheduleState.DECLARED)
                .filter(table -> table.schemaSince() <= version)
                .map(table -> table.name().toUpperCase(Locale.ROOT))
                .toList();
    }

    private static int fillLogFile(Connection connection) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement("UPDATE plaintext_residue SET filler = ?")) {
            update.setBytes(1, new byte[LOG_FILE_BYTES]);
            return update.executeUpdate();
        }
    }

    private static boolean hasRow(Connection connection, String from) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT 1 FROM " + from)) {
            return rows.next();
        }
    }

    private static boolean execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }
}
