package io.mq.core.checkpoint;

import io.mq.core.file.CheckedFile;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.state.ShardState;
import io.mq.core.state.log.SegmentName;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.SegmentFile;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Receives a snapshot from another node into a staging directory, and then installs it in place of the shard's data.
 * The files from an interrupted transfer are kept. Segments of the same name have the same content on all replicas, so
 * the next attempt can resume from any sender. The result has exactly the sender's versions of the segments, because a
 * mix could have a deleted value without its tombstone.
 * The segments that this node already has are {@linkplain #reuse reused}.
 *
 * <h2>Durability</h2>
 *
 * Once {@link #accept} has returned, the installation survives a crash. {@link #finish} also runs at every startup, and
 * completes an interrupted installation.
 *
 * <p>Only one thread at a time may use an instance, and that thread must not be interrupted.
 */
public final class IncomingRaftSnapshot {

    /**
     * The name of a marker file. It exists once all files of the snapshot have been received, verified and fsynced.
     * Each line after the first names a segment of this node that the installation keeps.
     */
    private static final String COMPLETE = "complete";

    /** The name of a marker file. It exists once the shard's old segments have been deleted. */
    private static final String CLEARED = "cleared";

    private static final String SEGMENTS = "topics";

    private final ShardDirectory directory;
    private final Disk disk;
    private final Path root;
    private final List<SnapshotPiece> pieces;

    /** The names of the pieces that the sender could not repair. */
    private final Set<String> damaged;

    /** The names of this node's segments that the installation keeps. Set by {@link #check}. */
    private List<String> kept = List.of();

    /** The local files that stand in for pieces, by piece name. */
    private final Map<String, ReusedSegment> reused = new HashMap<>();

    /** The pieces that this node reads from the object store instead. */
    private final Set<SnapshotPiece> evicted = new HashSet<>();

    private Runnable onProgress = () -> {};

    /** The node that offers the snapshot. */
    @FunctionalInterface
    public interface Sender {
        /** Reads from a piece. Returns fewer than {@code bytesMax} bytes only at its end. */
        ByteBuffer read(int piece, long offset, int bytesMax) throws IOException;
    }

    private IncomingRaftSnapshot(ShardDirectory directory, List<SnapshotPiece> pieces, Set<String> damaged) {
        this.damaged = damaged;
        this.directory = directory;
        this.disk = directory.disk();
        this.root = directory.incoming();
        this.pieces = pieces;
    }

    /**
     * Starts receiving a snapshot, reusing any segment data left by an interrupted transfer. Segments of which the
     * sender has found no sound copy are accepted as they are, because one lost batch must not keep a shard from being
     * replicated.
     *
     * @param damaged for each such piece by name, the damaged ranges of which this node may have the last copy
     * @throws IOException if the installation would delete a sound copy of damaged data
     */
    public static IncomingRaftSnapshot begin(
            ShardDirectory directory, List<SnapshotPiece> pieces, Map<String, List<DamagedOffsets>> damaged)
            throws IOException {
        for (SnapshotPiece piece : pieces) {
            if (damaged.containsKey(piece.name())) {
                LocalCopies.requireNone(directory, piece, damaged.get(piece.name()));
            }
        }
        IncomingRaftSnapshot snapshot =
                new IncomingRaftSnapshot(directory, List.copyOf(pieces), Set.copyOf(damaged.keySet()));
        snapshot.prepare();
        return snapshot;
    }

    private void prepare() throws IOException {
        disk.createDirectories(segments());
        disk.delete(root.resolve(CLEARED));
        disk.delete(root.resolve(SnapshotPiece.IMAGE));
        disk.forceDirectory(root);
        deleteUnlistedFiles();
        for (int piece = 0; piece < pieces.size(); piece++) {
            if (pieces.get(piece).bytes() == 0) {
                // A restore or recovery leaves an empty segment for lost offsets. No bytes arrive to create its file.
                append(piece, ByteBuffer.allocate(0));
            }
        }
    }

    private void deleteUnlistedFiles() throws IOException {
        Map<Path, Long> parts = new HashMap<>();
        // A damaged piece is not resumed, because no verification would reveal stale bytes in it.
        pieces.stream()
                .filter(piece -> !damaged.contains(piece.name()))
                .forEach(piece -> parts.put(file(piece), piece.bytes()));
        for (Path partition : partitions(disk, segments())) {
            for (Path segment : disk.list(partition)) {
                Long bytes = parts.get(segment);
                if (bytes == null || disk.size(segment) > bytes) {
                    disk.delete(segment);
                }
            }
        }
    }

    /**
     * Counts what this node already has as received. Call this once the state image, which is piece 0, has arrived.
     *
     * @param state this node's state
     * @param verified the end offsets of the local files that earlier attempts have verified; this call adds to it
     */
    public void reuse(ShardState state, Sender sender, Map<SegmentFile, OptionalLong> verified) throws IOException {
        if (directory.diverged().read() > 0) {
            return;
        }
        StateImage image = image();
        for (int i = 0; i < pieces.size(); i++) {
            SnapshotPiece piece = pieces.get(i);
            if (piece.isImage() || damaged.contains(piece.name()) || disk.exists(file(piece))) {
                continue;
            }
            if (isEvicted(state, image, piece)) {
                evicted.add(piece);
            } else {
                Path own = directory.topics().resolve(piece.name());
                ReusedSegment.find(disk, own, pieces, i, sender, verified)
                        .ifPresent(found -> reused.put(piece.name(), found));
            }
        }
    }

    private boolean isEvicted(ShardState state, StateImage image, SnapshotPiece piece) throws IOException {
        return !disk.exists(directory.topics().resolve(piece.name())) && LocalCopies.isEvicted(state, image, piece);
    }

    /** Eviction continues during a transfer, so a long transfer would never find all of its reused files. */
    private void skipNewlyEvicted(ShardState state, StateImage image) throws IOException {
        for (SnapshotPiece piece : pieces) {
            if (reused.containsKey(piece.name()) && isEvicted(state, image, piece)) {
                reused.remove(piece.name());
                evicted.add(piece);
            }
        }
    }

    /** Returns the tiered segments that the sender has evicted and this node has not, oldest first. */
    public List<TieredSegment> evictedBySender() throws IOException {
        return LocalCopies.findTiered(directory, image(), pieces).values().stream()
                .sorted(Comparator.comparingLong(TieredSegment::maxTimeMillis))
                .toList();
    }

    /** Sets a listener that runs for each piece of the final verification. It must not block. */
    public void onProgress(Runnable listener) {
        onProgress = listener;
    }

    /** Returns how many bytes have yet to be fetched. */
    public long missingBytes() throws IOException {
        long bytes = 0;
        for (SnapshotPiece piece : pieces) {
            bytes += piece.bytes() - receivedBytes(piece);
        }
        return bytes;
    }

    /** Returns the partition directories under a directory of topics. */
    private static List<Path> partitions(Disk disk, Path segments) throws IOException {
        List<Path> partitions = new ArrayList<>();
        for (Path topic : disk.list(segments)) {
            partitions.addAll(disk.list(topic));
        }
        return partitions;
    }

    private Path segments() {
        return root.resolve(SEGMENTS);
    }

    private Path file(SnapshotPiece piece) {
        return piece.isImage() ? root.resolve(piece.name()) : segments().resolve(piece.name());
    }

    public List<SnapshotPiece> pieces() {
        return pieces;
    }

    /** Returns how many bytes of a piece (one file of the snapshot) have been received so far. */
    public long receivedBytes(int piece) throws IOException {
        return receivedBytes(pieces.get(piece));
    }

    private long receivedBytes(SnapshotPiece piece) throws IOException {
        if (evicted.contains(piece)) {
            return piece.bytes();
        }
        if (reused.containsKey(piece.name())) {
            return reused.get(piece.name()).bytes();
        }
        Path file = file(piece);
        return disk.exists(file) ? disk.size(file) : 0;
    }

    /** Appends received bytes to a piece (one file of the snapshot). */
    public void append(int piece, ByteBuffer bytes) throws IOException {
        ReusedSegment own = reused.get(pieces.get(piece).name());
        if (own != null) {
            own.append(bytes);
            return;
        }
        Path path = file(pieces.get(piece));
        disk.createDirectories(path.getParent());
        try (DiskFile file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.writeFully(bytes, file.size());
            // Fsync each chunk. Otherwise the kernel may flush gigabytes at once and stall every other fsync on this
            // disk.
            file.force();
        }
    }

    /**
     * Verifies and fsyncs all pieces (files) of the snapshot. Also fsyncs the local segments that the installation keeps.
     *
     * @param state this node's state
     * @return the state contained in the snapshot
     * @throws CorruptFileException if a piece is corrupt; the next attempt fetches such a segment as a whole
     */
    StateImage check(ShardState state) throws IOException {
        for (SnapshotPiece piece : pieces) {
            if (receivedBytes(piece) != piece.bytes()) {
                throw new IOException("%d of %d bytes of %s have arrived"
                        .formatted(receivedBytes(piece), piece.bytes(), piece.name()));
            }
        }
        StateImage image = image();
        skipNewlyEvicted(state, image);
        CorruptFileException damage = null;
        Map<Path, Long> ends = new LinkedHashMap<>();
        List<SnapshotPiece> needed =
                pieces.stream().filter(piece -> !evicted.contains(piece)).toList();
        for (SnapshotPiece piece : needed) {
            onProgress.run();
            try {
                if (reused.containsKey(piece.name())) {
                    ends.put(file(piece), reused.get(piece.name()).verify());
                    continue;
                }
                force(piece);
                if (damaged.contains(piece.name())) {
                    ends.put(file(piece), RaftSnapshotCoverage.UNKNOWN_END);
                } else if (!piece.isImage()) {
                    ends.put(file(piece), SegmentFile.verify(disk, file(piece)));
                }
            } catch (CorruptFileException e) {
                reject(file(piece));
                damage = e;
            }
        }
        if (damage != null) {
            throw damage;
        }
        RaftSnapshotCoverage coverage = new RaftSnapshotCoverage(image);
        ends.forEach(coverage::add);
        try {
            coverage.requireComplete();
        } catch (CorruptFileException e) {
            reject(e.file());
            throw e;
        }
        kept = new ArrayList<>(LocalCopies.forceTiered(directory, image, needed));
        kept.addAll(reused.keySet());
        forceDirectoriesOfKept();
        return image;
    }

    private void forceDirectoriesOfKept() throws IOException {
        for (String partition : kept.stream()
                .map(name -> name.substring(0, name.lastIndexOf('/')))
                .distinct()
                .toList()) {
            onProgress.run();
            // The directory entries of segments that no checkpoint covers may not be durable yet.
            Path own = directory.topics().resolve(partition);
            disk.forceDirectory(own.getParent());
            disk.forceDirectory(own);
            // A deleted staged file that reappeared after a power failure would be installed instead of the kept one.
            disk.createDirectories(segments().resolve(partition));
            disk.forceDirectory(segments().resolve(partition));
        }
    }

    /** Leaves an empty staged file, which keeps the next attempt from reusing the local segment. */
    private void reject(Path staged) throws IOException {
        disk.createDirectories(staged.getParent());
        disk.delete(staged);
        disk.create(staged).close();
    }

    private void force(SnapshotPiece piece) throws IOException {
        Path path = file(piece);
        try (DiskFile file = disk.open(path)) {
            file.force();
        }
        disk.forceDirectory(path.getParent());
    }

    /**
     * Durably marks the verified snapshot as complete. From then on this node must install the snapshot, even after a
     * crash.
     */
    void accept() throws IOException {
        String marker = COMPLETE + "\n" + String.join("\n", kept);
        disk.replace(root.resolve(COMPLETE), marker.getBytes(StandardCharsets.UTF_8));
        // This cannot wait for finish(), because discarding the shard's state deletes its segments.
        stageKept(directory);
    }

    /** Deletes the received files unless they have been accepted. No transfer may be running. */
    public static void discard(ShardDirectory directory) throws IOException {
        if (!isAccepted(directory)) {
            directory.deleteTree(directory.incoming());
        }
    }

    StateImage image() throws IOException {
        return image(disk, root);
    }

    private static StateImage image(Disk disk, Path root) throws IOException {
        return CheckedFile.read(disk, root.resolve(SnapshotPiece.IMAGE), StateImageCodec::decode);
    }

    /**
     * Installs an {@linkplain #accept accepted} snapshot in place of the shard's segments and checkpoint. Does nothing
     * if there is no accepted snapshot. The shard's data must not be in use during this call.
     */
    public static void finish(ShardDirectory directory, CheckpointStore store) throws IOException {
        Disk disk = directory.disk();
        Path root = directory.incoming();
        if (!isAccepted(directory)) {
            return;
        }
        if (!disk.exists(root.resolve(CLEARED))) {
            stageKept(directory);
            disk.deleteTree(directory.topics());
            disk.replace(root.resolve(CLEARED), CLEARED.getBytes(StandardCharsets.UTF_8));
        }
        move(directory, root.resolve(SEGMENTS));
        store.replace(image(disk, root));
        // Delete the COMPLETE marker first. After a crash, the remaining files then count as an interrupted transfer
        // and are not installed again.
        disk.delete(root.resolve(COMPLETE));
        disk.forceDirectory(root);
        disk.deleteTree(root);
    }

    /** Moves the segments that the marker lists to the received ones. It can be repeated after a crash. */
    private static void stageKept(ShardDirectory directory) throws IOException {
        Disk disk = directory.disk();
        Set<String> names = readKept(disk, directory.incoming().resolve(COMPLETE));
        for (Path partition : partitions(disk, directory.topics())) {
            Path target = directory
                    .incoming()
                    .resolve(SEGMENTS)
                    .resolve(directory.topics().relativize(partition).toString());
            for (Path segment : disk.list(partition)) {
                Path staged = target.resolve(segment.getFileName());
                // A repair may have put an empty file in the place of one that has been moved.
                if (names.contains(SegmentName.pieceOf(segment)) && !disk.exists(staged)) {
                    disk.createDirectories(target);
                    disk.rename(segment, staged);
                }
            }
            // An earlier process may have renamed the files without an fsync.
            if (disk.exists(target)) {
                disk.forceDirectory(target);
            }
        }
    }

    private static Set<String> readKept(Disk disk, Path marker) throws IOException {
        try (DiskFile file = disk.open(marker)) {
            byte[] bytes = new byte[Math.toIntExact(file.size())];
            file.readFully(ByteBuffer.wrap(bytes), 0);
            return new String(bytes, StandardCharsets.UTF_8).lines().skip(1).collect(Collectors.toSet());
        }
    }

    /** Returns whether an installation has begun and not finished. */
    public static boolean isAccepted(ShardDirectory directory) throws IOException {
        return directory.disk().exists(directory.incoming().resolve(COMPLETE));
    }

    private static void move(ShardDirectory directory, Path segments) throws IOException {
        Disk disk = directory.disk();
        for (Path partition : partitions(disk, segments)) {
            Path target =
                    directory.topics().resolve(segments.relativize(partition).toString());
            disk.createDirectories(target);
            for (Path segment : disk.list(partition)) {
                disk.rename(segment, target.resolve(segment.getFileName()));
            }
            disk.forceDirectory(target);
        }
    }
}
