package io.mq.ejb.derby;

import io.mq.core.file.DiskFullException;
import io.mq.core.file.NioDisk;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.derby.jdbc.EmbeddedDataSource;

/**
 * An embedded Derby database in a directory. It is created atomically.
 *
 * <p>Derby allows only one process per database. The lock on the data directory guarantees this.
 */
final class DerbyDatabase implements Closeable {

    private static final Logger LOG = System.getLogger(DerbyDatabase.class.getName());

    /** The suffix of the temporary directory in which a new database is created. */
    private static final String UNFINISHED_SUFFIX = ".new";

    /** The SQL states with which Derby reports that a database has been shut down or was never started. */
    private static final Set<String> DATABASE_IS_DOWN = Set.of("08006", "XJ004");

    private final Path directory;
    private final EmbeddedDataSource source;

    /** Refers to a database without checking or creating it. */
    DerbyDatabase(Path directory) {
        this.directory = directory;
        this.source = sourceOf(directory);
    }

    /** Opens the database in {@code directory}, checks it for damage and upgrades its schema, or creates it if it is missing. */
    static DerbyDatabase open(Path directory) throws IOException, SQLException {
        DerbyDatabase database = new DerbyDatabase(directory);
        if (Files.isDirectory(directory)) {
            DerbySystem.start(directory.getParent());
            DerbyIntegrity.checkPages(database, directory);
            database.transact(Schema::upgrade);
        } else {
            try {
                create(directory);
            } catch (IOException e) {
                throw DiskFullException.isDiskFull(e, directory) ? new DiskFullException(directory, e) : e;
            }
        }
        return database;
    }

    /**
     * Creates the database under a temporary name, fsyncs it and renames it. If it were created under its final name, a
     * crash could leave a partial directory that Derby can neither open nor recreate.
     */
    private static void create(Path directory) throws IOException, SQLException {
        Path unfinished = directory.resolveSibling(directory.getFileName() + UNFINISHED_SUFFIX);
        new NioDisk().createDirectories(directory.getParent());
        DerbySystem.start(directory.getParent());
        deleteTree(unfinished);
        try (DerbyDatabase database = new DerbyDatabase(unfinished)) {
            database.source.setCreateDatabase("create");
            database.transact(Schema::upgrade);
        }
        fsyncTree(unfinished);
        Files.move(unfinished, directory, StandardCopyOption.ATOMIC_MOVE);
        force(directory.getParent());
    }

    private static EmbeddedDataSource sourceOf(Path directory) {
        EmbeddedDataSource source = new EmbeddedDataSource();
        source.setDatabaseName(directory.toString());
        return source;
    }

    static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        for (Path path : tree(root, Comparator.reverseOrder())) {
            Files.delete(path);
        }
    }

    private static void fsyncTree(Path root) throws IOException {
        for (Path path : tree(root, Comparator.reverseOrder())) {
            force(path);
        }
    }

    static List<Path> tree(Path root, Comparator<Path> order) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.sorted(order).toList();
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns whether the disk has room for a copy of all tables, and as much again for sorting their indexes. */
    boolean hasRoomForRebuild() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("seg0"))) {
            long bytes = files.mapToLong(file -> file.toFile().length()).sum();
            return directory.toFile().getUsableSpace() > 2 * bytes;
        }
    }

    /** The body of a transaction. It must not commit or roll back the connection. */
    @FunctionalInterface
    interface Transaction<T> {
        T run(Connection connection) throws SQLException, IOException;
    }

    /**
     * Runs the work in one transaction. The changes are durable if this method returns, and rolled back if it throws. A
     * failure shuts the database down, so that the next transaction boots it again. Otherwise Derby would stay
     * read-only even after the cause of the failure is gone.
     */
    <T> T transact(Transaction<T> work) throws SQLException, IOException {
        try (Connection connection = source.getConnection()) {
            if (connection.isReadOnly()) {
                // Derby silently boots read-only if it cannot write its lock file or its log.
                throw new SQLException(
                        "Derby cannot write its files; check the free space and the permissions",
                        DerbyFailures.READ_ONLY);
            }
            connection.setAutoCommit(false);
            try {
                T result = work.run(connection);
                connection.commit();
                return result;
            } catch (SQLException | IOException | RuntimeException e) {
                rollBack(connection, e);
                throw e;
            }
        } catch (SQLException | IOException | RuntimeException e) {
            close();
            DerbyFailures.throwIfDiskFull(directory, e);
            throw e;
        }
    }

    /**
     * Rolls back without hiding the original failure. Derby closes the connection when it detects corruption, so the
     * rollback can fail too.
     */
    private static void rollBack(Connection connection, Exception cause) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
    }

    /** Shuts the database down. A later transaction boots it again. */
    @Override
    public void close() {
        EmbeddedDataSource shutdown = sourceOf(directory);
        shutdown.setShutdownDatabase("shutdown");
        try (Connection unexpected = shutdown.getConnection()) {
            LOG.log(Level.WARNING, "Derby did not shut down: {0}", unexpected);
        } catch (SQLException e) {
            if (!DATABASE_IS_DOWN.contains(e.getSQLState())) {
                LOG.log(Level.WARNING, "Derby did not shut down properly; it will recover at its next start", e);
            }
        }
    }
}
