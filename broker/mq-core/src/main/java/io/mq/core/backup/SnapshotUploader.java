package io.mq.core.backup;

import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.checkpoint.SnapshotPiece;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.file.NumberedFile;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.SegmentRange;
import io.mq.core.storage.ShardDirectory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Uploads the files of one snapshot, except for the bytes that the store already has. */
public final class SnapshotUploader {

    /** A growing segment is uploaded whole again once it has this many parts, which bounds the number of objects. */
    static final int PARTS_MAX = 16;

    private final ObjectStore store;
    private final SnapshotId id;
    private final Progress progress;

    /** The sizes of the objects that may be reused, including those of an interrupted attempt at this snapshot. */
    private final Map<String, Long> existing;

    /** The segments of the previous snapshot, by path. */
    private final Map<String, Manifest.Segment> previous = new HashMap<>();

    private final AtomicLong addedBytes = new AtomicLong();

    /** The content of one shard. */
    public record Source(OutgoingSnapshot files, List<StoredObject> tiered) {}

    /**
     * @param isFull whether to upload everything, which replaces objects that were damaged in the store
     * @param damaged the objects that must not be reused, although the store may list them
     */
    public SnapshotUploader(
            ObjectStore store, StoreEpoch epoch, boolean isFull, Set<StoredObject> damaged, Progress progress)
            throws IOException {
        this.store = store;
        this.id = epoch.next();
        this.progress = progress;
        this.existing = isFull ? new HashMap<>() : id.history().list(store, "backup/");
        damaged.forEach(object -> existing.remove(object.name()));
        if (!isFull && epoch.last().isPresent()) {
            loadPrevious(epoch.last().get());
        }
    }

    private void loadPrevious(SnapshotId last) throws IOException {
        try {
            new SnapshotRepository(store)
                    .read(last)
                    .segments()
                    .filter(segment ->
                            !segment.isDamaged() && segment.parts().stream().allMatch(this::exists))
                    .forEach(segment -> previous.put(segment.path(), segment));
        } catch (CorruptObjectException e) {
            progress.problem(e.getMessage() + "; everything was uploaded again");
        }
    }

    private boolean exists(StoredObject object) {
        return existing.getOrDefault(object.name(), -1L) == object.bytes();
    }

    /** Uploads the segments and images of all shards. The caller must store the returned manifest. */
    public Manifest upload(List<Source> sources, Instant time, String version, int topics) throws IOException {
        for (Source source : sources) {
            progress.expect(source.files().image().bytes());
            source.files()
                    .untieredSegments()
                    .forEach(piece -> progress.expect(piece.bytes()
                            - reusable(piece).map(Manifest.Segment::bytes).orElse(0L)));
        }
        List<Manifest.ShardFiles> shards = new ArrayList<>();
        for (Source source : sources) {
            Map<String, Manifest.Segment> segments = new ConcurrentSkipListMap<>();
            Transfers.forEach(
                    source.files().untieredSegments(),
                    piece -> segments.put(piece.name(), uploadSegment(source.files(), piece)));
            try (DiskFile file = source.files().open(source.files().image())) {
                StoredObject image = putUnverified("images/" + shards.size(), file, file.size());
                shards.add(new Manifest.ShardFiles(image, List.copyOf(segments.values()), source.tiered()));
            }
            reportGaps(segments.values());
        }
        long bytes = shards.stream()
                .flatMap(Manifest.ShardFiles::objects)
                .mapToLong(StoredObject::bytes)
                .sum();
        return new Manifest(
                new SnapshotSummary(id, time, version, shards.size(), topics, bytes, addedBytes.get()), shards);
    }

    private void reportGaps(Collection<Manifest.Segment> sorted) {
        Map<Path, Long> ends = new HashMap<>();
        for (Manifest.Segment segment : sorted) {
            Path path = Path.of(segment.path());
            Long end = ends.put(path.getParent(), segment.endOffset());
            if (end != null && end != Manifest.Segment.DAMAGED && end < NumberedFile.numberOf(path)) {
                progress.problem("offsets %d to %d of %s are missing on this node, and so from the snapshot"
                        .formatted(end, NumberedFile.numberOf(path) - 1, path.getParent()));
            }
        }
    }

    private Optional<Manifest.Segment> reusable(SnapshotPiece piece) {
        return Optional.ofNullable(previous.get(piece.name()))
                .filter(saved -> saved.bytes() == piece.bytes()
                        || (saved.bytes() < piece.bytes() && saved.parts().size() < PARTS_MAX));
    }

    private Manifest.Segment uploadSegment(OutgoingSnapshot files, SnapshotPiece piece) throws IOException {
        Optional<Manifest.Segment> saved = reusable(piece);
        if (saved.isPresent() && saved.get().bytes() == piece.bytes()) {
            return saved.get();
        }
        long baseOffset = NumberedFile.numberOf(Path.of(piece.name()));
        try (DiskFile file = files.open(piece)) {
            if (saved.isPresent()) {
                try {
                    return extend(saved.get(), file, piece);
                } catch (CorruptFileException e) {
                    // The next batch is not where the saved parts end. This is normal if the file has since been
                    // encrypted, which makes every batch longer.
                    progress.expect(saved.get().bytes());
                }
            }
            try {
                return extend(new Manifest.Segment(piece.name(), baseOffset, List.of()), file, piece);
            } catch (CorruptFileException e) {
                // Failing here would let one corrupt batch prevent every backup until retention deletes it.
                progress.problem("a segment that is damaged on this node was saved as it is: " + e.getMessage());
                StoredObject whole =
                        putUnverified(stem(piece, baseOffset, "damaged"), file, Math.min(file.size(), piece.bytes()));
                return new Manifest.Segment(piece.name(), Manifest.Segment.DAMAGED, List.of(whole));
            }
        }
    }

    /** Verifies and uploads the batches that follow the saved parts. */
    private Manifest.Segment extend(Manifest.Segment saved, DiskFile file, SnapshotPiece piece) throws IOException {
        SegmentRange range = SegmentRange.scan(
                Path.of(piece.name()),
                file,
                Math.toIntExact(saved.bytes()),
                Math.toIntExact(piece.bytes()),
                saved.endOffset());
        List<StoredObject> parts = new ArrayList<>(saved.parts());
        parts.add(put(
                stem(piece, range.firstOffset(), Long.toString(range.endOffset())),
                file,
                range.position(),
                range.bytes(),
                range.crc()));
        return new Manifest.Segment(piece.name(), range.endOffset(), parts);
    }

    private static String stem(SnapshotPiece piece, long firstOffset, String end) {
        Path path = Path.of(piece.name());
        return "backup/" + ShardDirectory.topicIdOf(path.getName(0)).orElseThrow() + "/" + path.getName(1) + "/"
                + firstOffset + "-" + end;
    }

    private StoredObject putUnverified(String stem, DiskFile file, long bytes) throws IOException {
        CRC32C crc = new CRC32C();
        new CheckedInputStream(new DiskFileInput(file, 0, bytes), crc).transferTo(OutputStream.nullOutputStream());
        return put(stem, file, 0, bytes, (int) crc.getValue());
    }

    private StoredObject put(String stem, DiskFile file, long position, long bytes, int crc) throws IOException {
        StoredObject object = StoredObject.named(stem + "-" + id.number(), bytes, crc);
        addedBytes.addAndGet(bytes);
        if (exists(object)) {
            progress.expect(-bytes);
        } else {
            store.put(
                    id.history().key(object.name()),
                    bytes,
                    () -> reporting(new DiskFileInput(file, position, position + bytes)));
        }
        return object;
    }

    private InputStream reporting(InputStream content) {
        return new FilterInputStream(content) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                int count = super.read(bytes, from, length);
                progress.advance(Math.max(0, count));
                return count;
            }
        };
    }
}
