package io.mq.core.checkpoint;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.ShardState;
import io.mq.core.state.log.Logs;
import io.mq.core.state.log.SegmentName;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.segment.SegmentSalvage;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Finds the files on the receiver of a Raft snapshot that may be the last sound copy of their messages. */
final class LocalCopies {

    private LocalCopies() {}

    /** Throws if this node has an intact batch in any of the ranges that are damaged in the sender's piece. */
    static void requireNone(ShardDirectory directory, SnapshotPiece piece, List<DamagedOffsets> ranges)
            throws IOException {
        Disk disk = directory.disk();
        Path replaced = directory.topics().resolve(piece.name());
        // A range also covers the following segments if the sender lacks their files.
        for (SegmentVersion version : SegmentVersion.current(disk.list(replaced.getParent()))) {
            Path own = version.logIn(replaced.getParent());
            // This node may have merged the damaged offsets into a file that starts earlier.
            boolean reachesPiece =
                    Math.max(version.baseOffset(), version.endOffset() - 1) >= NumberedFile.numberOf(replaced);
            if (reachesPiece
                    && overlaps(ranges, version.baseOffset(), Long.MAX_VALUE)
                    && hasIntactBatch(disk, own, ranges)) {
                throw new IOException(
                        "%s has messages that are damaged on the sender; waiting for the sender to repair it"
                                .formatted(own));
            }
        }
    }

    private static boolean hasIntactBatch(Disk disk, Path file, List<DamagedOffsets> ranges) throws IOException {
        AtomicBoolean isFound = new AtomicBoolean();
        SegmentSalvage.scan(disk, file, Long.MAX_VALUE, (batch, position) -> {
            if (overlaps(ranges, batch.baseOffset(), batch.nextOffset())) {
                isFound.set(true);
            }
        });
        return isFound.get();
    }

    private static boolean overlaps(List<DamagedOffsets> ranges, long from, long toExclusive) {
        return ranges.stream().anyMatch(range -> from < range.toExclusive() && range.from() < toExclusive);
    }

    /** Returns whether a piece is a tiered segment that this node has evicted, and so need not fetch. */
    static boolean isEvicted(ShardState state, StateImage image, SnapshotPiece piece) {
        return SegmentName.parse(Path.of(piece.name()), state.catalog()::find)
                .flatMap(name -> state.logs()
                        .find(name.log())
                        .flatMap(log -> log.tier()
                                .findEvicted(name.baseOffset())
                                .filter(row -> row.baseOffset() == name.baseOffset()
                                        && !log.tier().isLost(row))))
                .filter(row ->
                        !row.isSkipped() && row.equals(image.rows(Logs.TIERED).get(row.place())))
                .isPresent();
    }

    /**
     * Fsyncs this node's copies of the tiered segments that the sender has evicted, and returns their piece names. The
     * objects may be corrupt by now, so even a short or damaged copy may hold the last sound batches. Only an eviction,
     * which reads the object back, may delete it.
     */
    static List<String> forceTiered(ShardDirectory directory, StateImage image, List<SnapshotPiece> pieces)
            throws IOException {
        List<String> names = new ArrayList<>();
        for (Path own : findTiered(directory, image, pieces).keySet()) {
            try (DiskFile file = directory.disk().open(own)) {
                file.force();
            }
            names.add(SegmentName.pieceOf(own));
        }
        return names;
    }

    /** Returns this node's copies of the tiered segments that are not among the pieces. */
    static Map<Path, TieredSegment> findTiered(ShardDirectory directory, StateImage image, List<SnapshotPiece> pieces)
            throws IOException {
        Disk disk = directory.disk();
        Set<String> offered = pieces.stream().map(SnapshotPiece::name).collect(Collectors.toSet());
        Map<Path, TieredSegment> copies = new LinkedHashMap<>();
        for (TieredSegment row : image.rows(Logs.TIERED).values()) {
            Topic topic = image.rows(Catalog.TOPICS).get(row.partition().topicId());
            if (topic == null) {
                continue;
            }
            Path own = SegmentVersion.original(row.baseOffset()).logIn(directory.partition(topic, row.partition()));
            if (!offered.contains(SegmentName.pieceOf(own)) && disk.exists(own) && disk.size(own) > 0) {
                copies.put(own, row);
            }
        }
        return copies;
    }
}
