package io.mq.core.journal;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.NumberedFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Manages the files of an open journal: the current file, the next file and the full files. The next file is
 * preallocated in the background. A full file is kept until a checkpoint covers its commands.
 *
 * <p>Any thread may call {@link #release}, {@link #deleteSurplusSpares} and {@link #bytesWritten}. The other methods
 * are for the writer thread.
 */
final class JournalFiles implements Closeable {

    private static final Logger LOG = System.getLogger(JournalFiles.class.getName());

    /** Enough for the files that a fully loaded node fills between two checkpoints. */
    private static final int SPARES_MAX = 8;

    /** Only one spare is kept if the disk has room for fewer files than this, not counting its reserve. */
    private static final int ROOM_FILES_MIN = 4 * SPARES_MAX;

    private final JournalConfig config;
    private final JournalDirectory directory;
    private final JournalProgress progress;
    private final Executor housekeeping;
    private final AtomicLong bytesWritten = new AtomicLong();

    /** The full files, oldest first. Guarded by {@code this}. */
    private final Deque<FullFile> full = new ArrayDeque<>();

    /**
     * Whether at least one block of the current file has been fsynced. While this is false, the previous file must not
     * be discarded, because recovery would find no block from which to read the last command index. Guarded by
     * {@code this}.
     */
    private boolean hasDurableBlock;

    /** The file being written. Used only by the writer thread. */
    private JournalFile current;

    /** The preallocated next file, or empty if the disk was too full to create it. Used only by the writer thread. */
    private CompletableFuture<Optional<JournalFile>> prepared;

    /** The index of the last fsynced command. Used only by the writer thread. */
    private long lastIndex;

    private record FullFile(Path path, long lastIndex) {}

    private JournalFiles(
            JournalConfig config,
            JournalDirectory directory,
            JournalProgress progress,
            Executor housekeeping,
            JournalFile current,
            long lastIndex) {
        this.config = config;
        this.directory = directory;
        this.progress = progress;
        this.housekeeping = housekeeping;
        this.current = current;
        this.lastIndex = lastIndex;
    }

    /**
     * Starts a new file and discards all older files. The caller must have a checkpoint that covers them.
     *
     * @param isRecycling true to keep an old file for reuse, false to delete all old files and their content
     */
    static JournalFiles open(
            Disk disk,
            Path path,
            JournalConfig config,
            long nextIndex,
            Executor housekeeping,
            RandomGenerator salts,
            boolean isRecycling)
            throws IOException {
        disk.createDirectories(path);
        JournalDirectory directory = new JournalDirectory(disk, path, config.fileBytes(), salts);
        if (!isRecycling) {
            directory.deleteSpares();
        }
        List<Path> old = JournalDirectory.journalFiles(disk, path);
        long sequence = old.isEmpty() ? 1 : NumberedFile.numberOf(old.getLast()) + 1;
        JournalFile current = directory.prepare(sequence);
        current.append(JournalBlock.mark(current.salt(), nextIndex, JournalBlock.START));
        current.force();
        for (Path file : old) {
            directory.retire(file);
        }
        if (isRecycling) {
            directory.trimSpares(1);
        } else {
            directory.deleteSpares();
        }
        JournalFiles files = new JournalFiles(
                config, directory, new JournalProgress(disk, path), housekeeping, current, nextIndex - 1);
        files.hasDurableBlock = true;
        files.prepareNext();
        return files;
    }

    JournalFile current() {
        return current;
    }

    /**
     * Switches to the next file if the current file has no space for a block of this size.
     *
     * @return false if a new file is needed but the disk is full; nothing has changed in that case
     */
    boolean ensureSpaceFor(int blockBytes, long nextIndex) throws IOException {
        if (current.hasSpaceFor(blockBytes)) {
            return true;
        }
        Optional<JournalFile> next = takePrepared();
        if (next.isEmpty() || !next.get().tryFit(blockBytes)) {
            return false;
        }
        current.append(JournalBlock.mark(current.salt(), nextIndex, JournalBlock.END));
        current.force();
        current.close();
        synchronized (this) {
            full.add(new FullFile(current.path(), lastIndex));
            hasDurableBlock = false;
        }
        current = next.get();
        current.append(JournalBlock.mark(current.salt(), nextIndex, JournalBlock.START));
        prepareNext();
        return true;
    }

    /**
     * Records that a block ending with the command at {@code index} has been fsynced.
     *
     * @param bytes the number of bytes that a replay of the block would read
     */
    void forced(int bytes, long index) throws IOException {
        progress.write(current.salt(), index + 1);
        lastIndex = index;
        bytesWritten.addAndGet(bytes);
        synchronized (this) {
            hasDurableBlock = true;
        }
    }

    long bytesWritten() {
        return bytesWritten.get();
    }

    private void prepareNext() {
        long sequence = current.sequence() + 1;
        prepared = CompletableFuture.supplyAsync(() -> prepare(sequence), housekeeping);
    }

    private Optional<JournalFile> prepare(long sequence) {
        synchronized (directory) {
            try {
                return Optional.of(directory.prepare(sequence));
            } catch (DiskFullException e) {
                return Optional.empty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Optional<JournalFile> takePrepared() throws IOException {
        try {
            if (prepared.join().isEmpty()) {
                // The disk was too full to preallocate the next file, so try again. Other failures are not retried.
                prepareNext();
            }
            return prepared.join();
        } catch (CompletionException e) {
            throw new IOException("could not prepare the next journal file", e.getCause());
        }
    }

    /**
     * Recycles the files that a checkpoint covers. A steady load fills as many files again before the next checkpoint,
     * so they are kept until then. Preallocating new files instead would nearly double the journal's writes.
     */
    void release(long throughIndex) {
        housekeeping.execute(() -> {
            synchronized (directory) {
                int released = 0;
                for (FullFile file = pollReleased(throughIndex); file != null; file = pollReleased(throughIndex)) {
                    retire(file.path);
                    released++;
                }
                // One more, because the number of files varies with where in a file a checkpoint falls.
                trimSpares(Math.min(released + 1, SPARES_MAX));
            }
        });
    }

    void deleteSurplusSpares() {
        housekeeping.execute(() -> {
            synchronized (directory) {
                trimSpares(1);
            }
        });
    }

    private synchronized FullFile pollReleased(long throughIndex) {
        FullFile oldest = full.peek();
        boolean isReleased = oldest != null && oldest.lastIndex <= throughIndex && (full.size() > 1 || hasDurableBlock);
        return isReleased ? full.poll() : null;
    }

    private void retire(Path file) {
        try {
            directory.retire(file);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not recycle {0}; the next start removes it: {1}", file, e);
        }
    }

    private void trimSpares(int count) {
        try {
            long roomFiles = (directory.usableBytes() - config.freeBytesMin()) / config.fileBytes();
            directory.trimSpares(roomFiles >= ROOM_FILES_MIN ? count : 1);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not delete a spare journal file; the next checkpoint tries again", e);
        }
    }

    @Override
    public void close() throws IOException {
        current.close();
        progress.close();
        prepared.thenAccept(unused -> unused.ifPresent(JournalFiles::closeQuietly))
                .exceptionally(e -> null);
    }

    private static void closeQuietly(JournalFile unused) {
        try {
            unused.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Could not close an unused journal file", e);
        }
    }
}
