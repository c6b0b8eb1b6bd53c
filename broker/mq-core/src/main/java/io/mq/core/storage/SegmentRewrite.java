package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import io.mq.core.message.Sha256;
import io.mq.core.storage.segment.BatchScanner;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * Writes a file that replaces one or more adjacent, complete segments. They stay readable throughout.
 *
 * <h2>Durability</h2>
 * The file is fsynced and read back under a temporary name, and a rename commits the replacement. An original segment
 * that keeps its records also keeps its name. Any other result gets a new {@link SegmentVersion}, which supersedes the
 * inputs until they are deleted.
 *
 * <p>Must be used by a single thread, which must not be interrupted.
 */
public final class SegmentRewrite implements Closeable {

    private static final String SUFFIX = ".rewritten";

    /** Collects small batches, so that each does not cost a system call. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final SegmentLog log;
    private final List<LogSegment> inputs;

    /** Empty if the records stay the same. */
    private final Optional<Cleaning> cleaning;

    private final Disk disk;
    private final Path path;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private DiskFile file;
    private int written;
    private long nextOffset;

    /** Null until the file has been verified. */
    private SegmentVersion version;

    /** Runs just before the replacement, and can refuse it. */
    @FunctionalInterface
    public interface Precondition {
        boolean tryEstablish() throws IOException;
    }

    private record Cleaning(long endOffset, boolean isEncrypted, Precondition precondition) {}

    private SegmentRewrite(SegmentLog log, List<LogSegment> inputs, Optional<Cleaning> cleaning) {
        this.log = log;
        this.inputs = inputs;
        this.cleaning = cleaning;
        this.disk = log.disk();
        this.path = log.replacements().temporaryFile(inputs.get(0), SUFFIX);
        this.nextOffset = inputs.get(0).baseOffset();
    }

    static SegmentRewrite withSameRecords(SegmentLog log, LogSegment segment) throws IOException {
        return new SegmentRewrite(log, List.of(segment), Optional.empty()).create();
    }

    public static SegmentRewrite cleaned(
            SegmentLog log, List<LogSegment> inputs, long endOffset, boolean isEncrypted, Precondition precondition)
            throws IOException {
        return new SegmentRewrite(log, inputs, Optional.of(new Cleaning(endOffset, isEncrypted, precondition)))
                .create();
    }

    private SegmentRewrite create() throws IOException {
        // A rewrite that fills the disk would stall the journal, again with every retry.
        long needed = 2 * inputs.stream().mapToLong(LogSegment::size).sum();
        if (disk.usableBytes(path.getParent()) < needed) {
            throw new IOException("rewriting %s needs %d free bytes; free some disk space"
                    .formatted(inputs.get(0).file(), needed));
        }
        // A new file would make the deletion of the log's directory fail.
        log.change(inputs.get(0), () -> {
            disk.delete(path);
            file = disk.create(path);
        });
        return this;
    }

    /** Returns whether a file is the temporary file of an interrupted rewrite. */
    public static boolean isLeftover(Path file) {
        return NumberedFile.hasSuffix(file, SUFFIX);
    }

    public int bytes() {
        return written;
    }

    public SegmentLog log() {
        return log;
    }

    /** Appends a stamped batch, which must begin where the previous one ends. */
    public void append(RecordBatch batch) throws IOException {
        if (batch.baseOffset() != nextOffset) {
            throw new IllegalStateException("offset %d was lost in the rewrite".formatted(nextOffset));
        }
        if (cleaning.isPresent() && cleaning.get().isEncrypted != batch.isEncrypted()) {
            throw new IllegalStateException("the encryption of offset %d was changed".formatted(nextOffset));
        }
        if (batch.sizeInBytes() > buffer.remaining()) {
            drain();
        }
        if (batch.sizeInBytes() > buffer.remaining()) {
            write(batch.bytes());
        } else {
            buffer.put(batch.bytes());
        }
        nextOffset = batch.nextOffset();
    }

    private void drain() throws IOException {
        write(buffer.flip());
        buffer.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        int end = Math.addExact(written, bytes.remaining());
        file.writeFully(bytes, written);
        written = end;
    }

    /** Fsyncs the file and verifies it, because it is about to become the only copy. It must cover all inputs. */
    public void finish() throws IOException {
        finishAt(cleaning.orElseThrow().endOffset);
    }

    void finishAt(long endOffset) throws IOException {
        drain();
        file.force();
        long digest = verify(endOffset);
        long generation = inputs.stream()
                .mapToLong(input -> input.version().generation())
                .max()
                .orElseThrow();
        version = overwritesInput()
                ? inputs.get(0).version()
                : new SegmentVersion(inputs.get(0).baseOffset(), endOffset, generation + 1, digest);
    }

    /** Returns the digest of the file. */
    private long verify(long endOffset) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        long next = inputs.get(0).baseOffset();
        for (BatchScanner scanner = new BatchScanner(path, file, 0, written); scanner.hasBatch(); scanner.advance()) {
            RecordBatch batch = RecordBatch.wrap(scanner.batch());
            if (batch.damage().isPresent() || batch.baseOffset() != next) {
                throw new CorruptFileException(
                        path,
                        scanner.position(),
                        "batch of offset %d expected in the rewritten segment".formatted(next));
            }
            digest.update(batch.bytes().limit(RecordBatch.HEADER_BYTES));
            next = batch.nextOffset();
        }
        if (next != endOffset) {
            throw new CorruptFileException(
                    path, written, "written up to offset %d instead of %d".formatted(next, endOffset));
        }
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    /** Returns whether the new file takes the name of the old one, which a snapshot may then no longer read. */
    public boolean overwritesInput() {
        return cleaning.isEmpty() && !inputs.get(0).version().isCleaned();
    }

    /**
     * Puts the finished file in the place of the inputs. {@link SegmentLog#deleteObsolete} deletes their files. The
     * broker calls this only through the checkpointer, which knows the open snapshots.
     *
     * @return false if an input has been deleted or replaced, or the cleaning pass is outdated
     */
    public boolean tryReplace() throws IOException {
        if (version == null) {
            throw new IllegalStateException(path + " is not finished");
        }
        return (cleaning.isEmpty() || cleaning.get().precondition.tryEstablish())
                && log.replacements().tryReplace(inputs, path, version, written);
    }

    /** Closes the new file, and deletes it unless it has replaced the inputs. */
    @Override
    public void close() throws IOException {
        file.close();
        disk.delete(path);
    }
}
