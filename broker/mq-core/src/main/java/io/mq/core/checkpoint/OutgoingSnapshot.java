package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.file.CheckedFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.state.Catalog;
import io.mq.core.state.Logs;
import io.mq.core.state.StateImage;
import io.mq.core.state.StateImageCodec;
import io.mq.core.storage.LogState;
import io.mq.core.storage.SegmentFile;
import io.mq.core.storage.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A checkpoint that another node or a backup reads file by file. It consists of the state image and the segments that
 * the checkpoint fsynced. None of these files are deleted while the snapshot is open.
 *
 * <p>Thread-safe. Calling threads must not be interrupted.
 */
public final class OutgoingSnapshot implements Closeable {

    private static final Logger LOG = System.getLogger(OutgoingSnapshot.class.getName());

    private final Disk disk;
    private final long number;
    private final LogPosition position;
    private final Path image;
    private final List<SnapshotPiece> pieces = new ArrayList<>();
    private final Map<SnapshotPiece, Path> files = new HashMap<>();
    private final List<SnapshotPiece> untiered = new ArrayList<>();
    private final Runnable onClose;

    /** Guarded by {@code this}. */
    private boolean isClosed;

    private volatile boolean isReplaced;

    private OutgoingSnapshot(Disk disk, long number, LogPosition position, Path image, Runnable onClose) {
        this.disk = disk;
        this.number = number;
        this.position = position;
        this.image = image;
        this.onClose = onClose;
    }

    /**
     * Opens a snapshot of the given checkpointed state.
     *
     * @param number a number that is unique among the open snapshots
     * @param onClose releases the resources held for the snapshot; it also runs if this method fails
     */
    static OutgoingSnapshot of(ShardDirectory directory, StateImage state, long number, Runnable onClose)
            throws IOException {
        Disk disk = directory.disk();
        Path image = directory.outgoing().resolve(Long.toString(number));
        OutgoingSnapshot snapshot = new OutgoingSnapshot(disk, number, state.applied(), image, onClose);
        try {
            disk.createDirectories(directory.outgoing());
            CheckedFile.write(disk, image, out -> StateImageCodec.encode(state, out));
            snapshot.add(SnapshotPiece.IMAGE, image, disk.size(image));
            for (Topic topic : state.rows(Catalog.TOPICS).values()) {
                snapshot.addSegments(directory, state, topic);
            }
            return snapshot;
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    private void addSegments(ShardDirectory directory, StateImage state, Topic topic) throws IOException {
        for (PartitionId partition :
                topic.logs().filter(state.rows(Logs.LOGS)::containsKey).toList()) {
            LogState log = state.rows(Logs.LOGS).get(partition);
            for (SegmentFile segment : SegmentFile.of(disk, directory.partition(topic, partition), log)) {
                add(relative(directory.topics(), segment.file()), segment.file(), segment.bytes());
                if (!state.rows(Logs.TIERED).containsKey(new Place(partition, NumberedFile.numberOf(segment.file())))) {
                    untiered.add(pieces.get(pieces.size() - 1));
                }
            }
        }
    }

    private static String relative(Path directory, Path file) {
        return directory
                .relativize(file)
                .toString()
                .replace(file.getFileSystem().getSeparator(), "/");
    }

    private void add(String name, Path file, long bytes) {
        SnapshotPiece piece = new SnapshotPiece(name, bytes);
        pieces.add(piece);
        files.put(piece, file);
    }

    /** Returns a number that identifies this snapshot among those that the shard has opened since startup. */
    public long number() {
        return number;
    }

    /** Returns the log position of the last command included in the snapshot. */
    public LogPosition position() {
        return position;
    }

    public List<SnapshotPiece> pieces() {
        return List.copyOf(pieces);
    }

    public SnapshotPiece image() {
        return pieces.get(0);
    }

    /** Returns the segments, except for local copies of those in tiered storage. */
    public List<SnapshotPiece> untieredSegments() {
        return List.copyOf(untiered);
    }

    /** Opens a piece's file, which may have grown beyond the piece's size. */
    public DiskFile open(SnapshotPiece piece) throws IOException {
        return disk.open(files.get(piece));
    }

    /** Returns whether the shard's files have been replaced with another node's, which invalidates what was read. */
    public boolean isReplaced() {
        return isReplaced;
    }

    void markReplaced() {
        isReplaced = true;
    }

    /**
     * Reads from a piece (one file of the snapshot) until the target buffer is full or the piece ends.
     *
     * @param piece an index into {@link #pieces()}
     */
    public void read(int piece, long offset, ByteBuffer target) throws IOException {
        long rest = pieces.get(piece).bytes() - offset;
        if (offset < 0 || rest < 0) {
            throw new IOException("piece %d has no byte %d".formatted(piece, offset));
        }
        if (target.remaining() > rest) {
            target.limit(target.position() + (int) rest);
        }
        try (DiskFile file = disk.open(files.get(pieces.get(piece)))) {
            file.readFully(target, offset);
        }
        if (target.hasRemaining()) {
            throw new IOException(
                    "%s ends before byte %d".formatted(files.get(pieces.get(piece)), offset + target.limit()));
        }
    }

    /** Releases the snapshot's files. Idempotent. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        onClose.run();
        try {
            disk.delete(image);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not delete the image of a snapshot; the next start deletes it", e);
        }
    }
}
