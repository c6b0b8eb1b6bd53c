package io.mq.core.backup;

import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.LogState;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * Uploads the files of one snapshot, except for the bytes that the store already has. Every retained offset ends up in
 * a sound segment, in a tiered one, in a declared gap, or in a segment that is marked as damaged.
 */
public final class SnapshotUploader {

    private final ObjectUploads uploads;
    private final SnapshotId id;
    private final boolean isFull;
    private final Progress progress;

    /** The usable segments of the previous snapshot, by their log's directory. */
    private final Map<String, List<Manifest.Segment>> previous = new HashMap<>();

    private final Queue<CorruptFileException> localDamage = new ConcurrentLinkedQueue<>();

    /**
     * What to save of one log.
     *
     * @param tiered the tiered segments to which the snapshot refers
     * @param elsewhere the end offsets of those segments and of the gaps, by start offset
     */
    private record Plan(
            OutgoingSnapshot.Log log,
            List<TieredSegment> tiered,
            NavigableMap<Long, Long> elsewhere,
            Collection<SegmentBackup> segments) {}

    /** @param isFull whether to upload everything, which replaces objects that were damaged in the store */
    public SnapshotUploader(
            SnapshotRepository repository, StoreEpoch epoch, ObjectUploads uploads, boolean isFull, Progress progress)
            throws IOException {
        this.uploads = uploads;
        this.id = epoch.next();
        this.isFull = isFull;
        this.progress = progress;
        if (epoch.last().isPresent()) {
            loadPrevious(repository, epoch.last().get());
        }
    }

    private void loadPrevious(SnapshotRepository repository, SnapshotId last) throws IOException {
        try {
            previous.putAll(repository
                    .read(last)
                    .segments()
                    .map(segment -> SegmentBackup.soundStart(segment, uploads::exists))
                    .filter(segment -> !segment.parts().isEmpty())
                    .collect(Collectors.groupingBy(segment ->
                            segment.path().substring(0, segment.path().lastIndexOf('/')))));
        } catch (CorruptObjectException e) {
            progress.problem(e.getMessage() + "; everything was uploaded again");
        }
    }

    /**
     * Uploads the segments and images of all shards. The caller must store the returned manifest.
     *
     * @param lost the tiered segments whose objects are unusable. Their local copies are saved instead.
     */
    public Manifest upload(
            List<OutgoingSnapshot> sources, Set<TieredSegment> lost, Instant time, String version, int topics)
            throws IOException {
        List<List<Plan>> plans = new ArrayList<>();
        for (OutgoingSnapshot source : sources) {
            progress.expect(source.image().bytes());
            plans.add(source.logs().stream().map(log -> plan(log, lost)).toList());
        }
        List<Manifest.ShardFiles> shards = new ArrayList<>();
        for (int shard = 0; shard < sources.size(); shard++) {
            shards.add(uploadShard(shard, sources.get(shard), plans.get(shard)));
        }
        localDamage.forEach(damage -> progress.problem("a segment is damaged on this node: " + damage.finding()));
        long bytes = shards.stream()
                .flatMap(Manifest.ShardFiles::objects)
                .mapToLong(StoredObject::bytes)
                .sum();
        return new Manifest(
                new SnapshotSummary(id, time, version, shards.size(), topics, bytes, uploads.bytes()), shards);
    }

    /** Returns the damage that the upload has found in this node's files. */
    public List<CorruptFileException> localDamage() {
        return List.copyOf(localDamage);
    }

    private Plan plan(OutgoingSnapshot.Log log, Set<TieredSegment> lost) {
        Map<Long, Manifest.Segment> saved = new TreeMap<>();
        log.files().forEach((base, piece) -> saved.put(base, SegmentBackup.empty(piece.name())));
        NavigableMap<Long, Manifest.Segment> local = new TreeMap<>(saved);
        List<Manifest.Segment> older = previous.getOrDefault(log.directory(), List.of());
        // A saved segment may have a value whose tombstone compaction has removed since.
        Set<String> olderPaths = older.stream().map(Manifest.Segment::path).collect(Collectors.toSet());
        boolean mayFillIn =
                local.values().stream().allMatch(own -> !own.version().isCleaned() || olderPaths.contains(own.path()));
        for (Manifest.Segment segment : older) {
            long base = baseOf(segment);
            boolean isSame = local.containsKey(base) && local.get(base).path().equals(segment.path());
            boolean isMissing =
                    local.subMap(base, Math.max(base + 1, segment.version().endOffset()))
                                    .isEmpty()
                            && segment.bytes() > 0
                            && segment.endOffset() > log.state().start();
            if (isSame || (isMissing && mayFillIn)) {
                saved.put(base, segment);
            }
        }
        List<TieredSegment> tiered = log.tiered().stream()
                .filter(segment -> !lost.contains(segment) || !log.files().containsKey(segment.baseOffset()))
                .toList();
        NavigableMap<Long, Long> elsewhere = new TreeMap<>(log.gaps());
        for (TieredSegment segment : tiered) {
            elsewhere.merge(segment.baseOffset(), segment.endOffset(), Math::max);
            saved.remove(segment.baseOffset());
        }
        List<SegmentBackup> segments = new ArrayList<>();
        saved.forEach((base, segment) -> segments.add(
                new SegmentBackup(segment, Optional.ofNullable(log.files().get(base)), isFull, uploads)));
        segments.forEach(segment -> progress.expect(segment.expectedBytes()));
        return new Plan(log, tiered, elsewhere, segments);
    }

    private Manifest.ShardFiles uploadShard(int shard, OutgoingSnapshot source, List<Plan> plans) throws IOException {
        NavigableMap<String, Manifest.Segment> segments = new ConcurrentSkipListMap<>();
        Transfers.forEach(plans.stream().flatMap(plan -> plan.segments.stream()).toList(), backup -> {
            Manifest.Segment segment = backup.save(source, progress, localDamage::add);
            if (!segment.parts().isEmpty()) {
                segments.put(segment.path(), segment);
            }
        });
        for (Plan plan : plans) {
            // '0' is the character after '/'.
            markMissingOffsets(plan, segments.subMap(plan.log.directory() + "/", plan.log.directory() + "0"));
        }
        List<StoredObject> tiered = plans.stream()
                .flatMap(plan -> plan.tiered.stream())
                .map(segment -> new StoredObject(segment.objectName(), segment.bytes(), segment.crc()))
                .sorted(Comparator.comparing(StoredObject::name))
                .toList();
        try (DiskFile file = source.open(source.image())) {
            StoredObject image = uploads.putUnverified("images/" + shard, file, 0, file.size());
            return new Manifest.ShardFiles(image, List.copyOf(segments.values()), tiered);
        }
    }

    /**
     * Adds a damaged segment wherever offsets are missing. A restored node needs the file to start, and the mark makes
     * pruning keep the older snapshots that have those offsets.
     */
    private void markMissingOffsets(Plan plan, Map<String, Manifest.Segment> segments) throws IOException {
        LogState state = plan.log.state();
        NavigableMap<Long, Long> ends = new TreeMap<>(plan.elsewhere);
        segments.values().forEach(segment -> ends.merge(baseOf(segment), segment.endOffset(), Math::max));
        ends.putIfAbsent(state.activeBase(), state.activeBase());
        long cleanedEnd = SegmentVersion.cleanedEnd(
                segments.values().stream().map(Manifest.Segment::version).toList());
        long next = state.start();
        boolean isMarked = false;
        for (Map.Entry<Long, Long> range :
                ends.headMap(state.activeBase(), true).entrySet()) {
            if (next < range.getKey() && !isMarked) {
                SegmentVersion missing =
                        next < cleanedEnd ? SegmentVersion.unknown(next) : SegmentVersion.original(next);
                markMissing(path(plan, missing), range.getKey(), segments);
            }
            isMarked = range.getValue() == Manifest.Segment.DAMAGED;
            next = Math.max(next, range.getValue());
        }
        if (state.activeBytes() > 0 && ends.get(state.activeBase()) < state.end() && !isMarked) {
            markMissing(path(plan, SegmentVersion.original(state.activeBase())), state.end(), segments);
        }
    }

    private void markMissing(String path, long endOffset, Map<String, Manifest.Segment> segments) throws IOException {
        Manifest.Segment start = segments.getOrDefault(path, SegmentBackup.empty(path));
        segments.put(path, SegmentBackup.markIncomplete(start, uploads));
        localDamage.add(new CorruptFileException(
                Path.of(path),
                start.bytes(),
                "offsets %d to %d are missing".formatted(start.endOffset(), endOffset - 1)));
    }

    private static String path(Plan plan, SegmentVersion segment) {
        return plan.log.directory() + "/" + segment.logIn(Path.of(""));
    }

    private static long baseOf(Manifest.Segment segment) {
        return segment.version().baseOffset();
    }
}
