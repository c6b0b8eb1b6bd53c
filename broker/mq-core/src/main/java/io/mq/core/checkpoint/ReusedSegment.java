package io.mq.core.checkpoint;

import io.mq.batch.RecordBatch;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.storage.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A local segment file that stands in for a piece of a Raft snapshot. Segments hold only committed batches, so an
 * intact file that starts with the sender's first batch is a prefix of the sender's file.
 *
 * <p>The missing bytes are appended in place, because a copy of every active segment might not fit the disk. Until the
 * installation, readers do not see those bytes, and a recovery truncates them. Not thread-safe.
 */
final class ReusedSegment {

    private final Disk disk;
    private final Path file;

    /** How many bytes of the piece the file accounts for. */
    private long bytes;

    /** The offset after the last batch. Empty until the file has been verified and fsynced. */
    private OptionalLong end = OptionalLong.empty();

    private ReusedSegment(Disk disk, Path file, long bytes) {
        this.disk = disk;
        this.file = file;
        this.bytes = bytes;
    }

    /** Returns empty if the piece must be fetched as a whole. Throws only if the sender fails. */
    static Optional<ReusedSegment> find(
            Disk disk,
            Path file,
            List<SnapshotPiece> pieces,
            int piece,
            IncomingRaftSnapshot.Sender sender,
            Map<SegmentFile, OptionalLong> verified)
            throws IOException {
        long offered = pieces.get(piece).bytes();
        if (!disk.exists(file) || offered < RecordBatch.HEADER_BYTES) {
            return Optional.empty();
        }
        // The first byte is a constant tag. A sender takes a repeated read of that byte for a report of damage.
        ByteBuffer sent = sender.read(piece, 1, RecordBatch.HEADER_BYTES - 1);
        try (DiskFile in = disk.open(file)) {
            ByteBuffer header = newHeader();
            in.readFully(header, 0);
            RecordBatch theirs =
                    RecordBatch.wrap(newHeader().put(header.get(0)).put(sent).clear());
            RecordBatch own = RecordBatch.wrap(header.clear());
            if (!isSameBatch(own, theirs)) {
                return Optional.empty();
            }
            boolean isSameFormat = own.isEncrypted() == theirs.isEncrypted();
            long size = in.size();
            if (isSameFormat && size != offered) {
                return size < offered ? Optional.of(new ReusedSegment(disk, file, size)) : Optional.empty();
            }
            ReusedSegment whole = new ReusedSegment(disk, file, offered);
            SegmentFile version = new SegmentFile(file, size);
            whole.end = verified.getOrDefault(version, OptionalLong.empty());
            Path next = file.resolveSibling(NumberedFile.name(whole.verify(), ".log"));
            verified.put(version, whole.end);
            // If only one node has encrypted the segment so far, the sizes cannot show that the file is complete.
            boolean isComplete = isSameFormat
                    || (piece + 1 < pieces.size()
                            && next.endsWith(pieces.get(piece + 1).name()));
            return isComplete ? Optional.of(whole) : Optional.empty();
        } catch (IOException e) {
            // The sender's file replaces one that is damaged or unreadable.
            return Optional.empty();
        }
    }

    private static ByteBuffer newHeader() {
        return ByteBuffer.allocate(RecordBatch.HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Each node encrypts its older segments with its own nonces, so only plaintext has comparable checksums. */
    private static boolean isSameBatch(RecordBatch own, RecordBatch theirs) {
        if (own.headerDamage().isPresent() || theirs.headerDamage().isPresent()) {
            return false;
        }
        return (own.isEncrypted() || theirs.isEncrypted())
                ? own.nextOffset() == theirs.nextOffset() && own.appendTimeMillis() == theirs.appendTimeMillis()
                : own.bytes().equals(theirs.bytes());
    }

    long bytes() {
        return bytes;
    }

    void append(ByteBuffer more) throws IOException {
        try (DiskFile out = disk.open(file)) {
            if (out.size() != bytes) {
                throw new IOException(file + " has changed during the transfer");
            }
            int count = more.remaining();
            out.writeFully(more, bytes);
            out.force();
            bytes += count;
        }
    }

    /** Verifies and fsyncs the file once, and returns the offset after its last batch. Fails if it has been deleted. */
    long verify() throws IOException {
        try (DiskFile in = disk.open(file)) {
            if (end.isEmpty()) {
                in.force();
                end = OptionalLong.of(SegmentFile.verify(disk, file));
            }
        }
        return end.getAsLong();
    }
}
