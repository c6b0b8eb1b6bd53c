package io.mq.system.ageing;

import com.google.common.io.Files;
import com.sun.management.UnixOperatingSystemMXBean;
import io.mq.core.broker.group.GroupRegistry;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.overview.Sampler;
import io.mq.ejb.monitoring.BrokerMetrics;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.derby.jdbc.EmbeddedDataSource;

/** Everything that a node holds at one moment: memory shares, collections, rows, files, threads and metrics. */
final class Census {

    /** Allows for work in flight. Each kind of visitor comes at least nine times between two censuses. */
    private static final long COUNT_SLACK = 8;

    /** Pools of threads and connections grow with the machine's size and load. */
    private static final long POOL_SLACK = 4 + 2L * Runtime.getRuntime().availableProcessors();

    private static final long SHARE_SLACK_BYTES = 4 << 10;
    private static final long CONNECTIONS_SLACK_BYTES = 24 << 10;
    private static final long FILE_SLACK_BYTES = 256 << 10;

    /** Derby frees pages in the background, and not all of them. A flood of groups writes more than this. */
    private static final long TABLES_SLACK_BYTES = 5 << 20;

    /** Write-ahead logs grow and shrink by whole files, and Derby's between its own checkpoints. */
    private static final Set<String> LOG_DIRECTORIES = Set.of("journal", "log");

    private static final long LOG_SLACK_BYTES = 64 << 20;

    private record Measure(String name, long slack) {}

    private final Map<Measure, Long> values = new TreeMap<>(Comparator.comparing(Measure::name));

    private Census() {}

    static Census of(AgeingNode node) throws Exception {
        runSlowCleanups(HeapWalk.from(node.running()));
        node.advance(Duration.ofMinutes(5));
        Census census = new Census();
        census.addHeap(node);
        census.addProcess();
        census.addFiles(node.status().dataDirectory());
        return census;
    }

    /** Runs the periodic cleanups whose interval of up to a minute passes in real time. */
    private static void runSlowCleanups(HeapWalk heap) throws Exception {
        GroupRegistry groups = heap.only(GroupRegistry.class);
        // A record must be unused in two sweeps.
        groups.sweep();
        groups.sweep();
        Sampler sampler = heap.only(Sampler.class);
        AgeingNode.get(heap.only(BrokerThreads.class).sampler().submit(sampler::step));
        Map<?, ?> kafkaTimers = (Map<?, ?>) heap.valueOf("CoordinatorTimerImpl.tasks");
        if (kafkaTimers.get("expire-group-metadata") instanceof Runnable cleanup) {
            cleanup.run();
        }
    }

    private void addHeap(AgeingNode node) {
        for (MemoryAccount account : node.running().broker().memory().accounts()) {
            add(
                    "bytes of the share " + account.share(),
                    account.used(),
                    account.share() == Share.CONNECTIONS ? CONNECTIONS_SLACK_BYTES : SHARE_SLACK_BYTES);
        }
        HeapWalk heap = HeapWalk.from(node.running());
        heap.entriesByField().forEach((field, entries) -> add("entries of " + field, entries, COUNT_SLACK));
        heap.only(BrokerMetrics.class)
                .registry()
                .scrape()
                .forEach(metric -> add(
                        "series of " + metric.getMetadata().getName(),
                        metric.getDataPoints().size(),
                        COUNT_SLACK));
    }

    /** Includes the clients, which must not leak either. */
    private void addProcess() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            add("threads named " + thread.getName().replaceAll("\\d+", "N"), 1, POOL_SLACK);
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            add("open files and sockets", system.getOpenFileDescriptorCount(), POOL_SLACK);
        }
    }

    /** Uses {@link File}, which tolerates files that are deleted meanwhile. */
    private void addFiles(Path directory) throws SQLException {
        for (File file : Files.fileTraverser().breadthFirst(directory.toFile())) {
            String parent = file.getParentFile().getName();
            if (LOG_DIRECTORIES.contains(parent)) {
                add("bytes in " + parent, file.length(), LOG_SLACK_BYTES);
                continue;
            }
            String kind = file.isDirectory() ? "directories" : "files *." + Files.getFileExtension(file.getName());
            add(kind, 1, COUNT_SLACK);
            add(
                    "bytes of " + kind + " in " + parent.replaceAll("\\d+", "N"),
                    file.length(),
                    parent.equals("seg0") ? TABLES_SLACK_BYTES : FILE_SLACK_BYTES);
            if (file.getName().equals("derby")) {
                addRows(file);
            }
        }
    }

    private void addRows(File database) throws SQLException {
        EmbeddedDataSource source = new EmbeddedDataSource();
        source.setDatabaseName(database.getPath());
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            // Row locks could deadlock with a checkpoint.
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            for (String table : column(statement, "SELECT tablename FROM sys.systables WHERE tabletype = 'T'")) {
                add(
                        "rows of " + table,
                        Long.parseLong(column(statement, "SELECT COUNT(*) FROM " + table)
                                .get(0)),
                        COUNT_SLACK);
            }
        }
    }

    private static List<String> column(Statement statement, String query) throws SQLException {
        List<String> column = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                column.add(rows.getString(1));
            }
        }
        return column;
    }

    private void add(String name, long value, long slack) {
        values.merge(new Measure(name, slack), value, Long::sum);
    }

    /** Describes each measure that has grown by more than its slack. */
    List<String> growthSince(Census earlier) {
        List<String> grown = new ArrayList<>();
        values.forEach((measure, value) -> {
            long before = earlier.values.getOrDefault(measure, 0L);
            if (value > before + measure.slack()) {
                grown.add("%s: from %d to %d".formatted(measure.name(), before, value));
            }
        });
        return grown;
    }
}
