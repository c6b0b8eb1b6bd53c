package io.mq.ejb.derby;

import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.legacy.NumberRows;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.queue.Backlogs;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Erases unencrypted messages from the database's files after encryption has been enabled. Prepared transactions and
 * schedules put messages into the checkpoint, groups put failure reasons and offset metadata there, and Derby keeps the
 * bytes of a deleted row in its free pages and its log.
 *
 * <p>The table {@code plaintext_residue} has a row from the first save of an unencrypted message until the erasure is
 * complete. So the next save repeats an erasure that a crash has interrupted. For the texts of groups, the row is added
 * by the save that records that all of them are encrypted.
 */
final class PlaintextEraser {

    private static final Logger LOG = System.getLogger(PlaintextEraser.class.getName());

    /** Derby starts a new log file only when the current one has 1 MiB, and deletes only whole files. */
    private static final int LOG_FILE_BYTES = 1 << 20;

    private static final List<String> TABLES_WITH_MESSAGES =
            List.of(nameOf(Transactions.ROWS), nameOf(ScheduleState.DECLARED));

    private PlaintextEraser() {}

    /** Returns whether a checkpoint has been saved, and the shard's texts were not all encrypted in it. */
    static boolean mayHavePlainTexts(Connection connection) throws SQLException {
        return hasRow(connection, "checkpoint WHERE applied_index > 0")
                && !hasRow(connection, TopicKeys.ENCRYPTION.name() + " WHERE texts_encrypted");
    }

    /**
     * Runs in the transaction of a save, after its changes. Returns whether {@link #erase} should follow.
     *
     * @param hadPlainTexts the result of {@link #mayHavePlainTexts} before the changes
     */
    static boolean review(Connection connection, boolean hadPlainTexts) throws SQLException {
        boolean hasPlainTextResidue = hadPlainTexts && !mayHavePlainTexts(connection);
        boolean hasResidue = hasRow(connection, "plaintext_residue");
        boolean hasPlaintext = false;
        for (String table : TABLES_WITH_MESSAGES) {
            hasPlaintext |= hasRow(connection, table + " WHERE plain_bytes > 0");
        }
        if (!hasResidue && (hasPlaintext || hasPlainTextResidue)) {
            execute(connection, "INSERT INTO plaintext_residue VALUES (NULL)");
            hasResidue = true;
        }
        return hasResidue && !hasPlaintext && isEncrypted(connection);
    }

    private static boolean isEncrypted(Connection connection) throws SQLException {
        StateImage numbers = new CheckpointTable<>(FeatureLevel.NUMBERS).load(connection, StateImage.EMPTY);
        StateImage both = new CheckpointTable<>(TopicKeys.ENCRYPTION).load(connection, numbers);
        return TopicKeys.masterKeyId(NumberRows.unfold(both)).isPresent();
    }

    /** Logs a failure instead of throwing it, because the checkpoint is already saved. */
    static void erase(DerbyDatabase database) {
        try {
            List<String> tables = new ArrayList<>(TABLES_WITH_MESSAGES);
            tables.addAll(List.of(nameOf(Backlogs.PAGES), nameOf(GroupOffsets.OFFSETS)));
            for (String table : tables) {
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

    private static String nameOf(StateTable<?, ?> table) {
        return table.name().toUpperCase(Locale.ROOT);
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
