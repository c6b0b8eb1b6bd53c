package io.mq.ejb.derby;

import io.mq.core.access.AccessEntry;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.Names;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;

/**
 * Applies schema migrations, which are numbered SQL scripts. A released script is never changed; a new mq version adds
 * a script instead. The database records its current schema version.
 */
final class Schema {

    /** The newest schema version. */
    static final int VERSION = 21;

    /** The schema version that widens the columns for access entries and topic names. */
    static final int WIDE_COLUMNS = 12;

    /** The schema version that widens the column for the metadata of offsets. */
    private static final int WIDE_METADATA = 21;

    /** The capacity of that column in older schemas. */
    private static final int NARROW_METADATA_CHARS_MAX = 1_000_000;

    /** The minimum schema version of every database. */
    static final int OLDEST = 5;

    private static final String TABLE_MISSING = "42X05";

    /** The capacity of an access entry's {@code fields} column in schemas older than {@link #WIDE_COLUMNS}. */
    private static final int NARROW_BYTES_MAX = 32_000;

    private Schema() {}

    /** Returns the lowest schema version that can store a row. */
    static <K, V> int versionFor(StateTable<K, V> table, K key, V value) {
        if (value instanceof GroupOffset offset && offset.metadata().length() > NARROW_METADATA_CHARS_MAX) {
            return WIDE_METADATA;
        }
        return Math.max(table.schemaSince(), needsWideColumns(table, key, value) ? WIDE_COLUMNS : OLDEST);
    }

    private static boolean needsWideColumns(StateTable<?, ?> table, Object key, Object value) {
        if (value instanceof Topic topic) {
            return topic.name().length() > Names.CHARS_MAX;
        }
        if (value instanceof AccessEntry entry) {
            return entry.fieldBytes().length > NARROW_BYTES_MAX;
        }
        // Keeps version 0.3.0 from opening a checkpoint that is too new for it: 0.3.0 rejects an unknown schema, but
        // does not check the feature level.
        return table.equals(FeatureLevel.NUMBERS)
                && key.equals(FeatureLevel.LEVEL)
                && (Long) value >= FeatureLevels.RELEASE_0_4;
    }

    /**
     * Runs the missing migrations up to version {@code newest}, and returns the resulting schema version.
     *
     * @throws StartupException if the schema is newer than this version of mq supports
     */
    static int upgrade(Connection connection, int newest) throws SQLException, IOException {
        int present = version(connection);
        if (present > VERSION) {
            throw new StartupException(
                    StartupFailure.NEWER_DATA_FORMAT,
                    "the checkpoint store has schema %d, but this version of mq supports only up to %d; start the newer mq that wrote it"
                            .formatted(present, VERSION));
        }
        if (present >= newest) {
            return present;
        }
        try (Statement statement = connection.createStatement()) {
            for (int version = present + 1; version <= newest; version++) {
                run(statement, script(version));
            }
            if (present == 0) {
                statement.executeUpdate("CREATE TABLE schema_version (version INT NOT NULL)");
                statement.executeUpdate("INSERT INTO schema_version VALUES (0)");
            }
            statement.executeUpdate("UPDATE schema_version SET version = " + newest);
        }
        return newest;
    }

    /** Returns the database's schema version, or 0 if it has no tables yet. */
    static int version(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT version FROM schema_version")) {
            row.next();
            return row.getInt(1);
        } catch (SQLException e) {
            if (TABLE_MISSING.equals(e.getSQLState())) {
                return 0;
            }
            throw e;
        }
    }

    private static void run(Statement statement, String script) throws SQLException {
        String withoutComments = script.replaceAll("--[^\n]*", "");
        for (String sql : withoutComments.split(";")) {
            if (!sql.isBlank()) {
                statement.executeUpdate(sql);
            }
        }
    }

    private static String script(int version) throws IOException {
        try (InputStream in =
                Schema.class.getResourceAsStream(String.format(Locale.ROOT, "schema-%03d.sql", version))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
