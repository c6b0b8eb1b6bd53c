package io.mq.core.backup;

import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.checkpoint.SnapshotPiece;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.file.NumberedFile;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.segment.SegmentRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Saves one segment, from the local file and from what the previous snapshot has of it. Damage does not fail the
 * snapshot, because one corrupt batch would then prevent every backup until retention deletes it.
 *
 * @param saved the sound start of the segment in the previous snapshot; it may have no parts
 * @param local empty if the file is missing
 * @param isFull whether to use the saved parts only if the local file is damaged
 */
record SegmentBackup(Manifest.Segment saved, Optional<SnapshotPiece> local, boolean isFull, ObjectUploads uploads) {

    /** A growing segment is uploaded whole again once it has this many parts, which bounds the number of objects. */
    private static final int PARTS_MAX = 16;

    /** Returns a segment without parts. */
    static Manifest.Segment empty(String path) {
        return new Manifest.Segment(path, NumberedFile.numberOf(Path.of(path)), List.of());
    }

    /** Returns a segment up to its first part that is damaged or unusable. */
    static Manifest.Segment soundStart(Manifest.Segment segment, Predicate<StoredObject> isUsable) {
        Manifest.Segment start = empty(segment.path());
        for (StoredObject part : segment.parts()) {
            Optional<Extent> extent = Extent.of(part).filter(found -> !found.isDamaged() && isUsable.test(part));
            if (extent.isEmpty()) {
                break;
            }
            start = start.with(part, extent.get().end());
        }
        return start;
    }

    /** Appends an empty part, which records that the following offsets are missing. */
    static Manifest.Segment markIncomplete(Manifest.Segment segment, ObjectUploads uploads) throws IOException {
        StoredObject part = uploads.put(stem(segment, Extent.DAMAGED), 0, 0, InputStream::nullInputStream);
        return segment.with(part, Manifest.Segment.DAMAGED);
    }

    private long localBytes() {
        return local.map(SnapshotPiece::bytes).orElse(0L);
    }

    private boolean isIncremental() {
        return !isFull
                && !saved.parts().isEmpty()
                && (saved.bytes() == localBytes()
                        || (saved.bytes() < localBytes() && saved.parts().size() < PARTS_MAX));
    }

    long expectedBytes() {
        return localBytes() - (isIncremental() ? saved.bytes() : 0);
    }

    /** Returns the segment for the manifest. It has no parts if there was nothing to save. */
    Manifest.Segment save(OutgoingSnapshot files, Progress progress, Consumer<CorruptFileException> onDamage)
            throws IOException {
        if (local.isEmpty()) {
            onDamage.accept(new CorruptFileException(Path.of(saved.path()), 0, "the file is missing"));
            return verifySaved();
        }
        if (isIncremental() && saved.bytes() == localBytes()) {
            return saved;
        }
        try (DiskFile file = files.open(local.get())) {
            if (isIncremental()) {
                try {
                    return extend(saved, file, 0);
                } catch (CorruptFileException e) {
                    // The next batch is not where the saved parts end. This is normal if the file has since been
                    // encrypted, which makes every batch longer.
                    progress.expect(saved.bytes());
                }
            }
            try {
                return extend(empty(saved.path()), file, saved.endOffset());
            } catch (CorruptFileException e) {
                onDamage.accept(e);
                return salvage(file);
            }
        }
    }

    /** Returns the saved parts that are intact. They are downloaded, because they may be the only copy. */
    private Manifest.Segment verifySaved() throws IOException {
        Set<StoredObject> sound = new HashSet<>();
        for (StoredObject part : saved.parts()) {
            if (uploads.isSound(part)) {
                sound.add(part);
            }
        }
        return soundStart(saved, sound::contains);
    }

    /** Combines the saved parts with the rest of a damaged file. */
    private Manifest.Segment salvage(DiskFile file) throws IOException {
        Manifest.Segment start = verifySaved();
        long end = Math.min(file.size(), localBytes());
        if (start.bytes() >= end) {
            return start;
        }
        try {
            return extend(start, file, 0);
        } catch (CorruptFileException e) {
            // With a cause, the disk has refused the read, so the bytes cannot be saved either.
            return e.getCause() != null
                    ? markIncomplete(start, uploads)
                    : start.with(
                            uploads.putUnverified(stem(start, Extent.DAMAGED), file, start.bytes(), end),
                            Manifest.Segment.DAMAGED);
        }
    }

    /** Verifies and uploads the batches that follow a segment's parts. */
    private Manifest.Segment extend(Manifest.Segment start, DiskFile file, long endOffsetMin) throws IOException {
        Path path = Path.of(start.path());
        SegmentRange range;
        try {
            range = SegmentRange.scan(
                    path, file, Math.toIntExact(start.bytes()), Math.toIntExact(localBytes()), start.endOffset());
        } catch (IOException e) {
            throw e instanceof CorruptFileException ? e : new CorruptFileException(path, e.getMessage(), e);
        }
        if (range.endOffset() < endOffsetMin) {
            throw new CorruptFileException(path, localBytes(), "the file ends before offset " + range.endOffset());
        }
        StoredObject part = uploads.put(
                stem(start, Long.toString(range.endOffset())),
                range.bytes(),
                range.crc(),
                () -> new DiskFileInput(file, range.position(), localBytes()));
        return start.with(part, range.endOffset());
    }

    /** Returns the start of the name of a segment's next part. */
    private static String stem(Manifest.Segment segment, String end) {
        Path path = Path.of(segment.path());
        return "backup/" + ShardDirectory.topicIdOf(path.getName(0)).orElseThrow() + "/" + path.getName(1) + "/"
                + segment.endOffset() + "-" + end;
    }
}
