package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.file.CheckedFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.Logs;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import io.mq.core.storage.SegmentFile;
import io.mq.core.storage.directory.ShardDirectory;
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
import java.util.Optional;
import java.util.TreeMap;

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
    private final List<Log> logs = new ArrayList<>();
    private final Runnable onClose;

    /** Guarded by {@code this}. */
    private boolean isClosed;

    private volatile boolean isReplaced;

    /**
     * What a log should contain, and what this node has of it.
     *
     * @param directory the prefix of its pieces' names
     * @param files the segments that existed at the checkpoint, by base offset
     * @param tiered the tiered segments
     * @param gaps the end offsets of the ranges that have been declared lost, by start offset
     */
    public record Log(
            String directory,
            LogState state,
            Map<Long, SnapshotPiece> files,
            List<TieredSegment> tiered,
            Map<Long, Long> gaps) {}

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
            Map<PartitionId, Log> logs = new HashMap<>();
            for (Topic topic : state.rows(Catalog.TOPICS).values()) {
                for (PartitionId id :
                        topic.logs().filter(state.rows(Logs.LOGS)::containsKey).toList()) {
                    LogState log = state.rows(Logs.LOGS).get(id);
                    logs.put(id, snapshot.addLog(directory.topics(), directory.partition(topic, id), log));
                }
            }
            for (TieredSegment segment : state.rows(Logs.TIERED).values()) {
                Optional.ofNullable(logs.get(segment.partition()))
                        .filter(log -> !segment.isSkipped())
                        .ifPresent(log -> log.tiered.add(segment));
            }
            for (LogGap gap : LogGap.allOf(state)) {
                Optional.ofNullable(logs.get(gap.partition())).ifPresent(log -> log.gaps.put(gap.start(), gap.end()));
            }
            return snapshot;
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
    }

    private Log addLog(Path topics, Path directory, LogState state) throws IOException {
        Log log = new Log(relative(topics, directory), state, new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
        for (SegmentFile segment : SegmentFile.of(disk, directory, state)) {
            add(relative(topics, segment.file()), segment.file(), segment.bytes());
            if (disk.exists(segment.file())) {
                log.files.put(NumberedFile.numberOf(segment.file()), pieces.getLast());
            }
        }
        logs.add(log);
        return log;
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

    public List<Log> logs() {
        return List.copyOf(logs);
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
