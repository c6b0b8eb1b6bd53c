package io.mq.cluster.loss;

import io.mq.cluster.loss.LostOffsets.Range;
import io.mq.cluster.peer.NodeRequest;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The reports that a node knows, at most one per replica. A change takes effect before it is saved, so that a full disk
 * does not hide a loss. One thread may write, and any thread may read.
 */
final class LossReportStore {

    private static final Logger LOG = System.getLogger(LossReportStore.class.getName());

    private final Disk disk;
    private final Path file;
    private final List<LossReport> reports = new CopyOnWriteArrayList<>();
    private final Map<String, List<Range>> unsavedRanges = new HashMap<>();
    private List<LossReport> saved = List.of();

    private LossReportStore(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
    }

    static LossReportStore open(Disk disk, Path directory) throws IOException {
        LossReportStore store = new LossReportStore(disk, directory.resolve("possible-losses"));
        if (disk.exists(store.file)) {
            try (DiskFile file = disk.openReadOnly(store.file)) {
                store.saved = LossReport.read(new DataInputStream(new DiskFileInput(file, 0, file.size())));
            } catch (IOException e) {
                LOG.log(Level.WARNING, "{0} is unreadable, so the other nodes will supply it: {1}", store.file, e);
            }
        }
        store.saved.forEach(store::add);
        return store;
    }

    List<LossReport> all() {
        return List.copyOf(reports);
    }

    boolean contains(String shard, String peerId) {
        return reports.stream()
                .anyMatch(each -> each.shard().equals(shard) && each.peerId().equals(peerId));
    }

    void add(LossReport report) {
        if (!contains(report.shard(), report.peerId())) {
            reports.add(report);
            LOG.log(Level.ERROR, report.problem());
        }
    }

    /** Adds a report about this node's replica. All of its ranges are saved in a text file. */
    void addOwn(String shard, String peerId, List<Range> ranges) {
        unsavedRanges.put(shard, ranges);
        add(LossReport.of(shard, peerId, ranges));
    }

    void remove(LossReport report) {
        reports.remove(report);
        LOG.log(
                Level.INFO,
                "The report of a possible loss in shard {0} has ended, because replica {1} has left the cluster",
                report.shard(),
                report.peerId());
    }

    /** Makes all changes durable. */
    void save() throws IOException {
        for (Map.Entry<String, List<Range>> shard : unsavedRanges.entrySet()) {
            String lines = shard.getValue().stream().map(range -> range + "\n").collect(Collectors.joining());
            disk.replace(
                    file.resolveSibling(LossReport.rangesFile(shard.getKey())), lines.getBytes(StandardCharsets.UTF_8));
        }
        unsavedRanges.clear();
        List<LossReport> current = all();
        if (!current.equals(saved)) {
            disk.replace(file, NodeRequest.bytes(out -> LossReport.write(current, out)));
            saved = current;
        }
    }
}
