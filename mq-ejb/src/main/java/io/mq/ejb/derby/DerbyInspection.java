package io.mq.ejb.derby;

import io.mq.core.command.LogPosition;
import io.mq.core.error.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.Optional;

/** Checks a checkpoint database. It works on a temporary copy, because Derby writes to every database that it opens. */
final class DerbyInspection {

    /** Checks every table, including Derby's system tables, against its indexes. This reads all of their pages. */
    private static final String CHECK_TABLES = """
            SELECT SYSCS_UTIL.SYSCS_CHECK_TABLE(s.schemaname, t.tablename)
            FROM sys.sysschemas s, sys.systables t
            WHERE s.schemaid = t.schemaid AND t.tabletype IN ('T', 'S')""";

    private DerbyInspection() {}

    /** Implements {@link io.mq.core.broker.Inspection.CheckpointReader#read}. */
    static Optional<LogPosition> read(Path directory) throws IOException {
        Path database = directory.resolve(DerbyCheckpointStore.DATABASE);
        if (!Files.isDirectory(database)) {
            return Optional.empty();
        }
        Path temporary = temporaryDirectory("mq-inspect");
        try (DerbyDatabase copy = DerbyDatabase.open(copy(database, temporary.resolve(database.getFileName())))) {
            return Optional.of(copy.transact(DerbyInspection::check));
        } catch (StartupException newerSchema) {
            throw newerSchema;
        } catch (SQLException | RuntimeException e) {
            throw DerbyFailures.ofReading(directory, e);
        } finally {
            DerbyDatabase.deleteTree(temporary);
        }
    }

    /** Reads the property itself, because the launcher may have changed it since the JDK read it. */
    static Path temporaryDirectory(String prefix) throws IOException {
        return Files.createTempDirectory(Path.of(System.getProperty("java.io.tmpdir")), prefix);
    }

    /**
     * Copies the database without its file permissions. Derby must be able to write to the copy even if the source is a
     * read-only backup.
     */
    static Path copy(Path database, Path target) throws IOException {
        Path source = database.toRealPath();
        for (Path path : DerbyDatabase.tree(source, Comparator.naturalOrder())) {
            Path copy = target.resolve(source.relativize(path));
            if (Files.isDirectory(path)) {
                Files.createDirectories(copy);
            } else if (!path.toString().endsWith(".lck")) {
                // Lock files are skipped, because they would make the copy look as if another process had it open.
                try (InputStream content = Files.newInputStream(path)) {
                    Files.copy(content, copy);
                }
            }
        }
        return target;
    }

    private static LogPosition check(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet tables = statement.executeQuery(CHECK_TABLES)) {
            while (tables.next()) {
                // Fetching a row checks one table, and throws if that table is corrupt.
            }
        }
        return DerbyCheckpointStore.load(connection).applied();
    }
}
