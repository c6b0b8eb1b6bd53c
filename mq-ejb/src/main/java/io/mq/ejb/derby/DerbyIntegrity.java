package io.mq.ejb.derby;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Finds damage in indexes, system tables and free pages. Loading a checkpoint does not read these pages, but a later
 * save may need them.
 *
 * <p>Derby's own check is too slow for every start and skips free pages, so this class verifies the checksums in the
 * files. Each table and index is one file of equally sized pages. A page begins with a 4-byte format id, and its
 * last 8 bytes are the CRC-32 of the bytes before them (see Derby's {@code StoredPage}).
 */
final class DerbyIntegrity {

    private static final String FILES =
            "SELECT tableid, conglomeratename, isindex, conglomeratenumber FROM sys.sysconglomerates";

    /**
     * Queries the size of every table and index. As a side effect, Derby opens each file and verifies its first page,
     * whose layout differs from that of the other pages.
     */
    private static final String SIZES = """
            SELECT tableid, conglomeratename, isindex, pagesize, numallocatedpages, numfreepages
            FROM TABLE (SYSCS_DIAG.SPACE_TABLE()) sizes""";

    private static final String BAD_CHECKSUM = "XSDG2";

    /**
     * The file of one table or index.
     *
     * @param pages the number of used and free pages. This excludes Derby's allocation pages, which track the file's
     *     space, and pages that are only preallocated.
     */
    private record Container(Path file, int pageBytes, long pages) {}

    private DerbyIntegrity() {}

    /** Verifies the checksum of every page. If this method throws, the database has been shut down. */
    static void checkPages(DerbyDatabase database, Path directory) throws SQLException, IOException {
        List<Container> containers = database.transact(connection -> containers(connection, directory));
        try {
            verify(containers);
        } catch (SQLException | IOException unconfirmed) {
            // The checksum mismatch may be harmless, because Derby may not have finished writing the page. Make Derby
            // flush its pages and shut down, and then verify again. The flush (a Derby checkpoint) is requested
            // explicitly, because the shutdown alone would not report a full disk.
            database.transact(connection -> {
                try (Statement statement = connection.createStatement()) {
                    return statement.execute("CALL SYSCS_UTIL.SYSCS_CHECKPOINT_DATABASE()");
                }
            });
            database.close();
            verify(containers);
        }
    }

    private static List<Container> containers(Connection connection, Path directory) throws SQLException {
        Map<String, Path> files = new HashMap<>();
        List<Container> containers = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            try (ResultSet row = statement.executeQuery(FILES)) {
                while (row.next()) {
                    files.put(key(row), directory.resolve("seg0/c%x.dat".formatted(row.getLong(4))));
                }
            }
            try (ResultSet row = statement.executeQuery(SIZES)) {
                while (row.next()) {
                    containers.add(new Container(files.get(key(row)), row.getInt(4), row.getLong(5) + row.getLong(6)));
                }
            }
        }
        return containers;
    }

    /**
     * Returns the key on which the rows of the {@code FILES} and {@code SIZES} queries are joined: the table id, plus
     * the name if the row is for an index. A table's name cannot be used, because the two queries report different
     * names for it.
     */
    private static String key(ResultSet row) throws SQLException {
        return row.getString(1) + (row.getBoolean(3) ? row.getString(2) : "");
    }

    private static void verify(List<Container> containers) throws SQLException, IOException {
        for (Container container : containers) {
            byte[] page = new byte[container.pageBytes];
            try (InputStream in = Files.newInputStream(container.file)) {
                in.readNBytes(page, 0, page.length);
                int allocationFormat = ByteBuffer.wrap(page).getInt();
                long last = container.pages;
                for (long number = 1; number <= last; number++) {
                    if (in.readNBytes(page, 0, page.length) < page.length || !hasValidChecksum(page)) {
                        throw new SQLException(
                                "Invalid checksum on page %d of %s".formatted(number, container.file.getFileName()),
                                BAD_CHECKSUM);
                    }
                    if (ByteBuffer.wrap(page).getInt() == allocationFormat) {
                        // This is one of the extra allocation pages of a large file. The page count excludes them, so
                        // read one more page.
                        last++;
                    }
                }
            }
        }
    }

    private static boolean hasValidChecksum(byte[] page) {
        int end = page.length - Long.BYTES;
        CRC32 checksum = new CRC32();
        checksum.update(page, 0, end);
        return checksum.getValue() == ByteBuffer.wrap(page).getLong(end);
    }
}
