package io.mq.ejb.derby;

import io.mq.core.state.table.StateDelta;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Rebuilds the tables from which many rows were deleted. Derby does not free every index page that a deletion empties,
 * and reuses such a page only for keys in its old range. Topic ids and many group names ascend, so the files would keep
 * growing, and every start reads all their pages.
 *
 * <p>A rebuild copies no more rows than were deleted since the last one. Not thread-safe.
 */
final class TableRebuilder {

    private static final Logger LOG = System.getLogger(TableRebuilder.class.getName());

    /** The deletions between two counts of a table's rows. They take much longer than rebuilding a small table. */
    static final int REVIEW_ROWS = 5000;

    /** For each table, the rows deleted since its last rebuild or the start of the node. */
    private final Map<String, Long> deletedRows = new HashMap<>();

    void afterSave(DerbyDatabase database, StateDelta delta) {
        delta.tables().forEach((table, changes) -> {
            long added = changes.removed().size();
            long deleted = deletedRows.merge(table.name(), added, Long::sum);
            if (deleted / REVIEW_ROWS > (deleted - added) / REVIEW_ROWS) {
                review(database, table.name(), deleted);
            }
        });
    }

    /** Logs a failure instead of throwing it, because the checkpoint is already saved. */
    private void review(DerbyDatabase database, String table, long deleted) {
        try {
            // A failed rebuild would keep the disk full until the next checkpoint.
            if (!database.hasRoomForRebuild()) {
                return;
            }
            if (database.transact(connection -> tryRebuild(connection, table, deleted))) {
                deletedRows.remove(table);
            }
        } catch (SQLException | IOException e) {
            LOG.log(
                    Level.WARNING,
                    "The checkpoint table %s keeps its unused space until a later attempt".formatted(table),
                    e);
        }
    }

    private static boolean tryRebuild(Connection connection, String table, long rowsMax) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            try (ResultSet count = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
                if (count.next() && count.getLong(1) > rowsMax) {
                    return false;
                }
            }
            statement.execute(
                    "CALL SYSCS_UTIL.SYSCS_COMPRESS_TABLE('APP', '%s', 1)".formatted(table.toUpperCase(Locale.ROOT)));
            return true;
        }
    }
}
