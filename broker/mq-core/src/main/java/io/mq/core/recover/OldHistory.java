package io.mq.core.recover;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.offline.StoredImages;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads what the node had put into the object store before the recovery. */
record OldHistory(ObjectStore store, History history) {

    /** The value of {@code --history} that ignores the store. */
    static final String NONE = "none";

    /** Returns the store's only history, for a node that has lost its history id. Throws if there are several. */
    static Optional<OldHistory> guess(ObjectStore store) throws IOException {
        Set<String> ids = new TreeSet<>();
        store.list("", (key, bytes) -> {
            if (key.matches("[0-9a-f]{12}/.*")) {
                ids.add(key.substring(0, key.indexOf('/')));
            }
        });
        if (ids.size() > 1) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "the node's history id is lost, and the object store has several: %s; choose one with --history, or ignore the store with --history none"
                            .formatted(describe(ids, store)));
        }
        return ids.stream().findFirst().map(id -> new OldHistory(store, History.parse(id)));
    }

    private static String describe(Set<String> ids, ObjectStore store) throws IOException {
        Map<String, String> newest = new HashMap<>();
        for (SnapshotSummary each : new SnapshotRepository(store).list().snapshots()) {
            newest.putIfAbsent(
                    each.id().history().toString(),
                    "last snapshot %s, topics: %d".formatted(each.time(), each.topics()));
        }
        return ids.stream()
                .map(id -> "%s (%s)".formatted(id, newest.getOrDefault(id, "no snapshot")))
                .collect(Collectors.joining(", "));
    }

    /** Returns the shard's state in the newest snapshot that has a readable image of it. */
    Optional<StateImage> newestImage(int shard, RecoveryReport report) throws IOException {
        SnapshotRepository repository = new SnapshotRepository(store);
        for (SnapshotId id : repository.ids(history)) {
            try {
                Manifest manifest = repository.read(id);
                if (shard >= manifest.shards().size()) {
                    break;
                }
                StateImage image = StoredImages.read(
                        store, history, manifest.shards().get(shard).image());
                report.found("Shard %d: missing state is taken from snapshot %s of %s."
                        .formatted(shard, id, manifest.summary().time()));
                return Optional.of(image);
            } catch (CorruptObjectException | NoSuchObjectException e) {
                report.found("Snapshot %s cannot be used: %s.".formatted(id, e.getMessage()));
            }
        }
        return Optional.empty();
    }

    /** Returns the segments of all readable snapshots, by the directory of their log. */
    Map<String, Set<Manifest.Segment>> segmentsByLog(RecoveryReport report) throws IOException {
        SnapshotRepository repository = new SnapshotRepository(store);
        Map<String, Set<Manifest.Segment>> byLog = new HashMap<>();
        for (SnapshotId id : repository.ids(history)) {
            try {
                repository
                        .read(id)
                        .segments()
                        .collect(Collectors.groupingBy(segment ->
                                segment.path().substring(0, segment.path().lastIndexOf('/'))))
                        .forEach((log, older) ->
                                addOlder(byLog.computeIfAbsent(log, first -> new LinkedHashSet<>()), older));
            } catch (CorruptObjectException | NoSuchObjectException e) {
                report.found("Snapshot %s cannot be used: %s.".formatted(id, e.getMessage()));
            }
        }
        return byLog;
    }

    /** Leaves out other versions of what compaction has changed since, because they may have deleted values. */
    private static void addOlder(Set<Manifest.Segment> newer, List<Manifest.Segment> older) {
        Set<SegmentVersion> versions =
                newer.stream().map(Manifest.Segment::version).collect(Collectors.toSet());
        long cleanedEnd = SegmentVersion.cleanedEnd(versions);
        older.stream()
                .filter(segment -> segment.version().baseOffset() >= cleanedEnd || versions.contains(segment.version()))
                .forEach(newer::add);
    }

    /** Returns false if the object is missing or damaged. The target may then have received wrong bytes. */
    boolean tryDownload(StoredObject object, StoredObject.Target target, RecoveryReport report) throws IOException {
        try {
            object.download(store, history, target);
            return true;
        } catch (CorruptObjectException | NoSuchObjectException e) {
            report.found("An object cannot be read whole: %s.".formatted(e.getMessage()));
            return false;
        }
    }

    boolean hasSnapshots() throws IOException {
        return !new SnapshotRepository(store).ids(history).isEmpty();
    }

    Map<PartitionId, List<TieredSegment>> tiered() throws IOException {
        return history.list(store, TieredSegment.PREFIX).entrySet().stream()
                .flatMap(object -> TieredSegment.parse(object.getKey(), object.getValue()).stream())
                .collect(Collectors.groupingBy(TieredSegment::partition));
    }
}
