package io.mq.core.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.LogState;
import io.mq.core.storage.segment.SegmentSalvage;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Rewrites one log on the overlay, so that each segment has only intact batches with consecutive offsets. */
final class LogRepair {

    private static final int COPY_BYTES = 1 << 20;

    private final OverlayDisk disk;
    private final PartitionId id;
    private final Path directory;
    private final int segmentBytes;
    private final LogState recorded;
    private final NavigableMap<Long, Run> segments = new TreeMap<>();
    private final StoredVersions versions;
    private List<TieredSegment> tiered = List.of();

    /** The cleaned segments that are intact, and so keep their names, by base offset. */
    private final Map<Long, Path> cleaned = new HashMap<>();

    /** The offsets that the log is known to have had. */
    private long knownStart;

    private long knownEnd;
    private long withoutKey;
    private long fromJournal;
    private Range unconfirmed = new Range(0, 0);
    private long unplaced;

    /** Intact batches that are adjacent in a file and in their offsets. */
    private record Run(Range offsets, long position, int bytes, long maxTimeMillis, boolean isEncrypted) {

        static Run of(RecordBatch batch, long position) {
            return new Run(
                    new Range(batch.baseOffset(), batch.nextOffset()),
                    position,
                    batch.sizeInBytes(),
                    batch.appendTimeMillis(),
                    batch.isEncrypted());
        }

        boolean continuesWith(RecordBatch batch) {
            return offsets.end() == batch.baseOffset() && isEncrypted == batch.isEncrypted();
        }

        Run with(RecordBatch batch) {
            return new Run(
                    new Range(offsets.start(), batch.nextOffset()),
                    position,
                    bytes + batch.sizeInBytes(),
                    Math.max(maxTimeMillis, batch.appendTimeMillis()),
                    isEncrypted);
        }
    }

    /**
     * @param recorded the log's state before the repair
     * @param uploads the files of the tiered segments that the store lacks, by object name
     * @param withoutKey the number of lost messages that are intact, but whose topic key is lost
     * @param fromJournal the number of messages that were copied from the journal outside the replay
     * @param unconfirmed the offsets of the messages among those that have no receipt
     * @param unplaced the number of messages in the journal that may have been stored at unknown, later offsets
     */
    record Result(
            LogState recorded,
            LogState state,
            List<TieredSegment> tiered,
            Map<String, Path> uploads,
            List<Range> lost,
            long withoutKey,
            long fromJournal,
            Range unconfirmed,
            long unplaced) {

        List<Range> kept() {
            return new Range(state.start(), state.end()).without(lost);
        }
    }

    LogRepair(
            OverlayDisk disk,
            PartitionId id,
            Path directory,
            int segmentBytes,
            LogState recorded,
            StoredVersions versions) {
        this.versions = versions;
        this.disk = disk;
        this.id = id;
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.recorded = recorded;
        this.knownStart = recorded.start();
        this.knownEnd = recorded.end();
    }

    static boolean isSegment(Path file) {
        return SegmentVersion.ofLog(file).isPresent();
    }

    static Path segment(Path directory, long baseOffset) {
        return SegmentVersion.original(baseOffset).logIn(directory);
    }

    Path directory() {
        return directory;
    }

    StoredVersions versions() {
        return versions;
    }

    private Path file(long baseOffset) {
        return cleaned.getOrDefault(baseOffset, segment(directory, baseOffset));
    }

    /**
     * Verifies every batch, and splits the segments at the unusable ones. A segment with offsets 0 to 99 that is
     * damaged at 40 to 49 becomes two, with 0 to 39 and 50 to 99.
     */
    void scan(Predicate<RecordBatch> hasKey) throws IOException {
        List<Path> files = new ArrayList<>();
        List<SegmentVersion> current = SegmentVersion.current(disk.list(directory));
        for (Path file :
                disk.list(directory).stream().filter(LogRepair::isSegment).toList()) {
            SegmentVersion version = SegmentVersion.ofLog(file).orElseThrow();
            // A replay from an older state has written the records again that compaction had removed.
            if (current.contains(version) && (version.isCleaned() || versions.allows(version))) {
                files.add(file);
            } else {
                disk.delete(file);
            }
        }
        knownEnd = Math.max(knownEnd, versions.cleanedEnd());
        for (int i = 0; i < files.size(); i++) {
            long limit = i + 1 < files.size() ? NumberedFile.numberOf(files.get(i + 1)) : Long.MAX_VALUE;
            Deque<Run> runs = new ArrayDeque<>();
            long end = SegmentSalvage.scan(disk, files.get(i), limit, (batch, position) -> {
                Run last = runs.peekLast();
                if (!hasKey.test(batch)) {
                    withoutKey += batch.count();
                } else if (last != null && last.continuesWith(batch) && last.position + last.bytes == position) {
                    runs.add(runs.removeLast().with(batch));
                } else {
                    runs.add(Run.of(batch, position));
                }
            });
            knownEnd = Math.max(knownEnd, end);
            split(files.get(i), runs);
        }
    }

    private void split(Path source, Collection<Run> runs) throws IOException {
        SegmentVersion version = SegmentVersion.ofLog(source).orElseThrow();
        Range named = new Range(version.baseOffset(), Math.max(version.baseOffset(), version.endOffset()));
        if (runs.stream().anyMatch(run -> run.offsets.equals(named) && run.position == 0)) {
            cleaned.put(version.baseOffset(), source);
        }
        for (Run run : runs) {
            segments.put(run.offsets.start(), run);
            Path target = file(run.offsets.start());
            if (run.position > 0 || !target.equals(source)) {
                try (DiskFile in = disk.open(source);
                        DiskFile out = target.equals(source) ? disk.open(target) : disk.create(target)) {
                    copy(in, run.position, run.bytes, out);
                }
            }
        }
        Run first = segments.get(NumberedFile.numberOf(source));
        // A cleaned segment's name states its offsets. If it still said 0 to 99, it would supersede the part that now
        // begins at 50. So the parts are named like original segments.
        if (first == null || !source.equals(file(version.baseOffset()))) {
            disk.delete(source);
        } else if (first.bytes < disk.size(source)) {
            disk.resize(source, first.bytes);
        }
    }

    /** Copies part of a file to the start of another. */
    static void copy(DiskFile in, long position, long bytes, DiskFile out) throws IOException {
        for (long done = 0; done < bytes; done += COPY_BYTES) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(COPY_BYTES, bytes - done));
            in.readFully(chunk, position + done);
            out.writeFully(chunk.flip(), done);
        }
    }

    /** Records that retention had deleted the messages before an offset. */
    void expireBefore(long offset) {
        // The offset is only what retention requested. If that is 100, but the segments begin at 60, a queue group may
        // still need 60 to 99.
        knownStart = Math.max(knownStart, Math.min(offset, firstStored().orElse(offset)));
        knownEnd = Math.max(knownEnd, knownStart);
    }

    /** Records that the log had reached an end offset. */
    void reached(long end) {
        knownEnd = Math.max(knownEnd, end);
    }

    /**
     * Chooses the tiered segments that the repaired log will refer to.
     *
     * @param damaged the offsets of the objects that exist, but cannot be used whole
     */
    void useTiered(List<TieredSegment> objects, List<Range> damaged) {
        damaged.forEach(range -> reached(range.end()));
        NavigableMap<Long, TieredSegment> byEnd = new TreeMap<>();
        objects.stream()
                .filter(object -> object.endOffset() > Math.max(knownStart, object.baseOffset()) && !isOutgrown(object))
                .forEach(object -> byEnd.merge(object.endOffset(), object, (a, b) -> a.isEncrypted() ? a : b));
        if (byEnd.isEmpty()) {
            return;
        }
        knownEnd = Math.max(knownEnd, byEnd.lastKey());
        Range span = new Range(knownStart, byEnd.lastKey());
        long allLocalFrom =
                span.without(stored()).stream().mapToLong(Range::end).max().orElse(knownStart);
        // If local segments can replace a missing object, end the tiered part before that object. The node then uploads
        // those segments again. With objects for 0 to 99 and 200 to 299, and local segments from 100, it ends at 100.
        long end = span.without(byEnd.values().stream().map(Range::of).toList()).stream()
                .filter(missing -> missing.end() > allLocalFrom)
                .mapToLong(Range::start)
                .findFirst()
                .orElse(span.end());
        // Objects before a gap may have expired, but without proof they are kept.
        Deque<TieredSegment> series = new ArrayDeque<>();
        for (TieredSegment object : byEnd.headMap(end, true).descendingMap().values()) {
            if (series.isEmpty() || object.endOffset() <= series.getFirst().baseOffset()) {
                series.addFirst(object);
            }
        }
        tiered = List.copyOf(series);
    }

    /**
     * Returns whether the local segment extends beyond its uploaded object. This happens if a crash undid the segment
     * roll, and more batches were then appended.
     */
    private boolean isOutgrown(TieredSegment object) {
        Run local = segments.get(object.baseOffset());
        return local != null && local.offsets.end() > object.endOffset();
    }

    /** Returns whether local files have some, but not all, of an object's batches. {@link #finish} drops them. */
    boolean hasPartOf(TieredSegment object) {
        return segments.subMap(object.baseOffset(), object.endOffset()).values().stream()
                .anyMatch(run -> !run.offsets.equals(Range.of(object)));
    }

    private List<Range> stored() {
        return Stream.concat(
                        segments.values().stream().map(Run::offsets),
                        tiered.stream().map(Range::of))
                .filter(range -> range.end() > knownStart)
                .toList();
    }

    private OptionalLong firstStored() {
        return stored().stream().mapToLong(Range::start).min();
    }

    long storedStart() {
        return Math.max(knownStart, firstStored().orElse(knownEnd));
    }

    Range known() {
        return new Range(knownStart, knownEnd);
    }

    List<Range> missing() {
        return known().without(stored());
    }

    private long maxTimeMillis() {
        return LongStream.concat(
                        segments.values().stream().mapToLong(Run::maxTimeMillis),
                        tiered.stream().mapToLong(TieredSegment::maxTimeMillis))
                .reduce(recorded.maxTimeMillis(), Math::max);
    }

    long recordedEnd() {
        return recorded.end();
    }

    void forEachLocalBatch(Consumer<RecordBatch> visitor) throws IOException {
        for (Range run : segments.values().stream().map(Run::offsets).toList()) {
            SegmentSalvage.scan(disk, file(run.start()), run.end(), (batch, position) -> visitor.accept(batch));
        }
    }

    /** Records what became of the journal's last batches. {@link Result} describes the parameters. */
    void endWithoutReceipts(Range appended, long unplacedCount) {
        unconfirmed = appended;
        unplaced = unplacedCount;
        reached(appended.end());
    }

    /** Stores a batch from the journal if it lies in one of the gaps, unless compaction may have removed from it. */
    void insert(RecordBatch batch, long baseOffset, List<Range> gaps) throws IOException {
        batch.stamp(baseOffset);
        long needed = countNeeded(batch, gaps);
        if (needed > 0 && versions.allowsOriginalAt(baseOffset)) {
            store(batch);
            fromJournal += needed;
        }
    }

    /** Returns 0 unless the log lacks the whole batch. After a trim, the log may start inside it. */
    private long countNeeded(RecordBatch batch, List<Range> gaps) {
        Range needed = new Range(Math.max(knownStart, batch.baseOffset()), batch.nextOffset());
        return needed.count() > 0 && needed.without(gaps).isEmpty() ? needed.count() : 0;
    }

    /** Stores the missing batches that another copy of a segment has, and returns their number of messages. */
    long fillFrom(Disk source, Path file, Predicate<RecordBatch> hasKey) throws IOException {
        List<Range> gaps = missing();
        LongAdder count = new LongAdder();
        try {
            SegmentSalvage.scan(source, file, knownEnd, (batch, position) -> {
                long needed = countNeeded(batch, gaps);
                if (needed > 0 && hasKey.test(batch)) {
                    try {
                        store(batch);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    count.add(needed);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return count.sum();
    }

    private void store(RecordBatch batch) throws IOException {
        long baseOffset = batch.baseOffset();
        boolean followsTier = tiered.stream().anyMatch(object -> object.endOffset() == baseOffset);
        Run run = Optional.ofNullable(segments.lowerEntry(baseOffset))
                .map(Map.Entry::getValue)
                .filter(before -> !followsTier
                        && !cleaned.containsKey(before.offsets.start())
                        && before.continuesWith(batch)
                        && before.bytes <= segmentBytes - batch.sizeInBytes())
                .map(before -> before.with(batch))
                .orElseGet(() -> Run.of(batch, 0));
        segments.put(run.offsets.start(), run);
        disk.resize(file(run.offsets.start()), run.bytes);
        try (DiskFile out = disk.open(file(run.offsets.start()))) {
            out.writeFully(batch.bytes(), run.bytes - batch.sizeInBytes());
        }
    }

    /** @param mayShrink whether offsets that are lost at the end may be assigned again, which avoids a gap */
    Result finish(boolean mayShrink) throws IOException {
        long start = storedStart();
        long end = mayShrink ? stored().stream().mapToLong(Range::end).max().orElse(knownEnd) : knownEnd;
        long localStart = tiered.isEmpty() ? start : tiered.getLast().endOffset();
        Set<Range> objects = tiered.stream().map(Range::of).collect(Collectors.toSet());
        List<TieredSegment> all = new ArrayList<>(tiered);
        Map<String, Path> uploads = new TreeMap<>();
        for (Run run : List.copyOf(segments.values())) {
            if (run.offsets.end() > localStart || objects.contains(run.offsets)) {
                continue;
            }
            if (run.offsets.end() <= start || objects.stream().anyMatch(run.offsets::overlaps)) {
                // Delete an incomplete local copy, because readers would use it instead of the tiered segment.
                segments.remove(run.offsets.start());
                disk.delete(file(run.offsets.start()));
            } else {
                // The run is the only copy, and everything before the last tiered segment must be tiered too. For
                // example, 100 to 149 are local, between objects for 0 to 99 and 200 to 299.
                TieredSegment object = asTiered(run);
                all.add(object);
                uploads.put(object.objectName(), file(run.offsets.start()));
            }
        }
        Run active = segments.get(recorded.activeBase());
        boolean staysActive = active != null
                && !cleaned.containsKey(recorded.activeBase())
                && end == recorded.end()
                && active.offsets.end() == end
                && localStart < end;
        LogState state = new LogState(
                start, end, staysActive ? recorded.activeBase() : end, staysActive ? active.bytes : 0, maxTimeMillis());
        return new Result(recorded, state, all, uploads, missing(), withoutKey, fromJournal, unconfirmed, unplaced);
    }

    private TieredSegment asTiered(Run run) throws IOException {
        CRC32C crc = new CRC32C();
        AtomicLong firstTimeMillis = new AtomicLong();
        AtomicLong latestTimeMillis = new AtomicLong();
        SegmentSalvage.scan(disk, file(run.offsets.start()), run.offsets.end(), (batch, position) -> {
            crc.update(batch.bytes());
            latestTimeMillis.accumulateAndGet(batch.latestTimeMillis(), Math::max);
            if (position == 0) {
                firstTimeMillis.set(batch.appendTimeMillis());
            }
        });
        return new TieredSegment(
                id,
                run.offsets.start(),
                run.offsets.end(),
                run.bytes,
                firstTimeMillis.get(),
                run.maxTimeMillis,
                run.isEncrypted,
                (int) crc.getValue(),
                latestTimeMillis.get());
    }
}
