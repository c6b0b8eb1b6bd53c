package io.mq.core.broker;

import io.mq.core.broker.shard.ShardConsistency;
import io.mq.core.command.LogPosition;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.ProcessSource;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.JournalInspection;
import io.mq.core.storage.LogInspection;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code mq inspect}: reads a data directory and reports any corruption. It changes nothing, and also works
 * on a directory in which a node would refuse to start.
 */
public final class Inspection {

    private static final int EXIT_INTACT = 0;

    private final Disk disk;
    private final Path root;
    private final CheckpointReader checkpoints;
    private final PrintStream out;

    private int corruptionCount;
    private long segments;
    private long segmentBytes;

    /** Verifies a whole checkpoint store without modifying it. */
    @FunctionalInterface
    public interface CheckpointReader {

        /**
         * @return the log position of the checkpoint, or empty if the store does not exist
         * @throws CorruptFileException if the store is damaged
         */
        Optional<LogPosition> read(Path directory) throws IOException;
    }

    private Inspection(Disk disk, Path root, CheckpointReader checkpoints, PrintStream out) {
        this.disk = disk;
        this.root = root;
        this.checkpoints = checkpoints;
        this.out = out;
    }

    /**
     * Inspects a data directory and prints the findings.
     *
     * @param dataDirectory the directory to inspect; empty for the configured data directory
     * @return 0 if the data is intact, otherwise the exit status with which a node would fail to start
     */
    public static int run(String dataDirectory, CheckpointReader checkpoints, PrintStream out, PrintStream errors)
            throws IOException {
        try {
            Path root =
                    dataDirectory.isEmpty() ? ProcessSource.read().get(NodeSettings.DATA_DIR) : Path.of(dataDirectory);
            return new Inspection(NioDisk.readOnly(), root, checkpoints, out).run();
        } catch (StartupException e) {
            errors.println("mq: " + e.getMessage());
            return e.failure().exitStatus();
        }
    }

    private int run() throws IOException {
        out.printf("Data directory %s of %s%n%nJournal%n", root, DataDirectory.nodeId(disk, root));
        for (JournalInspection.Report file :
                JournalInspection.inspect(disk, new ShardDirectory(disk, root, 0).journal())) {
            out.printf(
                    "  %s  %s  %,d bytes in %,d blocks%n",
                    file.file().getFileName(),
                    file.blocks() == 0 ? "empty" : "index %d to %d".formatted(file.firstIndex(), file.nextIndex() - 1),
                    file.bytes(),
                    file.blocks());
            reportCorruption(file.damage(), "    DAMAGED ");
        }
        List<ShardDirectory> shards = DataDirectory.shards(disk, root);
        out.printf("%nCheckpoints%n");
        for (ShardDirectory shard : shards) {
            inspectCheckpoint(shard);
        }
        out.printf("%nLogs%n");
        for (ShardDirectory shard : shards) {
            inspectLogs(shard);
        }
        if (disk.exists(DataDirectory.raft(root))) {
            out.printf("%nRaft log%n  not inspected: the node checks it at each start%n");
        }
        out.printf(
                "%n%,d segments, %,d bytes, %s%n",
                segments, segmentBytes, corruptionCount == 0 ? "all sound" : corruptionCount + " DAMAGED");
        return corruptionCount == 0 ? EXIT_INTACT : StartupFailure.CORRUPT_DATA.exitStatus();
    }

    private void inspectCheckpoint(ShardDirectory shard) throws IOException {
        Optional<LogPosition> checkpoint;
        try {
            checkpoint = checkpoints.read(shard.checkpoint());
        } catch (CorruptFileException e) {
            reportCorruption(Optional.of(e.damage()), "  DAMAGED " + root.relativize(shard.checkpoint()));
            return;
        }
        out.printf(
                "  shard %d  %s%n",
                shard.shard(), checkpoint.map(found -> "index " + found.index()).orElse("none"));
        boolean hasLocalJournal =
                shard.shard() == 0 && disk.list(DataDirectory.raft(root)).isEmpty();
        try {
            new ShardConsistency(shard, hasLocalJournal).requireCheckpointAndJournal(checkpoint, command -> {});
        } catch (StartupException | CorruptFileException e) {
            reportCorruption(Optional.of(e.getMessage()), "    DAMAGED ");
        }
    }

    private void inspectLogs(ShardDirectory shard) throws IOException {
        for (Path topic : shard.topicDirectories()) {
            for (Path partition : disk.list(topic)) {
                inspectLog(topic, partition);
            }
        }
    }

    private void inspectLog(Path topic, Path partition) throws IOException {
        List<LogInspection.Report> reports = LogInspection.inspect(disk, partition);
        long bytes = reports.stream().mapToLong(LogInspection.Report::bytes).sum();
        segments += reports.size();
        segmentBytes += bytes;
        long first = reports.isEmpty() ? 0 : reports.get(0).baseOffset();
        out.printf(
                "  %s/%s  %,d segments, %,d bytes%s%n",
                topic.getFileName(),
                partition.getFileName(),
                reports.size(),
                bytes,
                first == 0
                        ? ""
                        : " from offset %d (earlier messages have expired or are in tiered storage)".formatted(first));
        for (Iterator<LogInspection.Report> each = reports.iterator(); each.hasNext(); ) {
            LogInspection.Report report = each.next();
            if (each.hasNext()) {
                reportCorruption(report.damage(), "    DAMAGED " + report.file().getFileName());
            } else {
                report.damage()
                        .ifPresent(damage -> out.printf(
                                "    tail %s%s%n      harmless if the journal has the data: recovery truncates the log to the checkpoint and replays the journal%n",
                                report.file().getFileName(), damage));
            }
        }
    }

    private void reportCorruption(Optional<String> damage, String what) {
        damage.ifPresent(text -> {
            corruptionCount++;
            out.println(what + text);
        });
    }
}
