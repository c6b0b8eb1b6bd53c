package io.mq.core.backup;

import io.mq.core.objectstore.StoredObject;
import io.mq.core.storage.segment.SegmentVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists the objects that make up a snapshot. */
public record Manifest(SnapshotSummary summary, List<ShardFiles> shards) {

    /**
     * The objects of one shard.
     *
     * @param image the shard's state: a {@code CheckedFile} with the output of {@code StateImageCodec}
     * @param segments the segments that are not in tiered storage
     * @param tiered the tiered segments, to which the image refers
     */
    public record ShardFiles(StoredObject image, List<Segment> segments, List<StoredObject> tiered) {

        public Stream<StoredObject> objects() {
            Stream<StoredObject> parts = segments.stream().flatMap(segment -> segment.parts().stream());
            return Stream.concat(Stream.concat(Stream.of(image), parts), tiered.stream());
        }
    }

    /**
     * A segment file, which is the concatenation of its parts.
     *
     * @param path the file's path under the shard's topic directory, as in {@code SnapshotPiece}
     * @param endOffset the offset after the last record, or {@link #DAMAGED}
     */
    public record Segment(String path, long endOffset, List<StoredObject> parts) {

        /** Marks a file that was already corrupt or missing on the node. What remained of it is saved unchanged. */
        public static final long DAMAGED = -1;

        public SegmentVersion version() {
            return SegmentVersion.ofLog(Path.of(path)).orElseThrow();
        }

        public boolean isDamaged() {
            return endOffset == DAMAGED;
        }

        Segment with(StoredObject part, long newEndOffset) {
            return new Segment(
                    path,
                    newEndOffset,
                    Stream.concat(parts.stream(), Stream.of(part)).toList());
        }

        public long bytes() {
            return parts.stream().mapToLong(StoredObject::bytes).sum();
        }
    }

    public Stream<Segment> segments() {
        return shards.stream().flatMap(shard -> shard.segments().stream());
    }

    public Stream<StoredObject> tiered() {
        return shards.stream().flatMap(shard -> shard.tiered().stream());
    }

    public SnapshotId id() {
        return summary.id();
    }

    public Stream<StoredObject> objects() {
        return shards.stream().flatMap(ShardFiles::objects);
    }
}
