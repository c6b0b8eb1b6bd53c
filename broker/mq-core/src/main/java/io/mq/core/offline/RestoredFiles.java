package io.mq.core.offline;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.Progress;
import io.mq.core.backup.SnapshotSummary;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFileInput;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What an interrupted restore has already written. Files are compared with the manifest's checksums, so no record of
 * progress is needed, and the interrupted restore may have been of another snapshot. The caller holds the data
 * directory's lock.
 */
final class RestoredFiles {

    private final OfflineContext context;
    private final Disk disk;
    private final Manifest manifest;

    /** For each segment file, the leading parts that it contains intact. */
    private final Map<Path, List<StoredObject>> intactParts = new HashMap<>();

    RestoredFiles(OfflineContext context, Manifest manifest) {
        this.context = context;
        this.disk = context.disk();
        this.manifest = manifest;
    }

    /**
     * Verifies the local files, and returns the manifest without the objects that are no longer needed.
     *
     * @param copied the sizes of the tiered objects that the new history has, by name
     */
    Manifest findRemainder(Map<String, Long> copied) throws IOException {
        Progress progress = new PrintedProgress(context, "Checking the files of the interrupted restore");
        progress.expect(manifest.segments().mapToLong(Manifest.Segment::bytes).sum());
        List<Manifest.ShardFiles> shards = new ArrayList<>();
        for (Manifest.ShardFiles shard : manifest.shards()) {
            Path topics = new ShardDirectory(disk, context.root(), shards.size()).topics();
            List<Manifest.Segment> segments = new ArrayList<>();
            for (Manifest.Segment segment : shard.segments()) {
                segments.add(findRemainder(segment, topics.resolve(segment.path())));
                progress.advance(segment.bytes());
            }
            shards.add(new Manifest.ShardFiles(shard.image(), segments, NewIdentity.notIn(copied, shard.tiered())));
        }
        SnapshotSummary all = manifest.summary();
        long bytes = new Manifest(all, shards)
                .objects()
                .mapToLong(StoredObject::bytes)
                .sum();
        return new Manifest(
                new SnapshotSummary(all.id(), all.time(), all.version(), all.shards(), all.topics(), bytes, 0), shards);
    }

    private Manifest.Segment findRemainder(Manifest.Segment segment, Path path) throws IOException {
        if (!disk.exists(path)) {
            return segment;
        }
        List<StoredObject> parts = segment.parts();
        int count = 0;
        try (DiskFile file = disk.open(path)) {
            for (long at = 0; count < parts.size() && contains(file, at, parts.get(count)); count++) {
                at += parts.get(count).bytes();
            }
        }
        if (count > 0) {
            intactParts.put(path, parts.subList(0, count));
        }
        return new Manifest.Segment(segment.path(), segment.endOffset(), parts.subList(count, parts.size()));
    }

    private static boolean contains(DiskFile file, long position, StoredObject part) throws IOException {
        return part.matches(() -> new DiskFileInput(file, position, position + part.bytes()));
    }

    List<StoredObject> intactParts(Path segment) {
        return intactParts.getOrDefault(segment, List.of());
    }

    /** Durably deletes everything in the shards' directories except the intact parts. */
    void deleteTheRest() throws IOException {
        for (ShardDirectory shard : DataDirectory.shards(disk, context.root())) {
            Path directory = shard.topics().getParent();
            if (disk.exists(directory)) {
                deleteTheRest(directory);
                disk.forceDirectory(directory.getParent());
            }
        }
    }

    private void deleteTheRest(Path path) throws IOException {
        if (intactParts.containsKey(path)) {
            try (DiskFile file = disk.open(path)) {
                file.truncate(intactParts(path).stream()
                        .mapToLong(StoredObject::bytes)
                        .sum());
            }
            return;
        }
        List<Path> children = disk.list(path);
        for (Path child : children) {
            deleteTheRest(child);
        }
        if (!children.isEmpty()) {
            disk.forceDirectory(path);
        }
        if (disk.list(path).isEmpty()) {
            disk.delete(path);
        }
    }
}
