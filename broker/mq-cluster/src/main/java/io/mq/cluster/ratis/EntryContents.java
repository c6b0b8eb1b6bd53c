package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.Payloads;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.file.Disk;
import io.mq.core.task.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Stores and reads the contents of one Raft log's entries. Small entries are in the Ratis segment files, entries with
 * many messages are in a {@link PayloadLog}, and the largest are in {@link LargeEntries}. Ratis writes an entry only
 * after its payload is on disk.
 *
 * <p>Thread-safe.
 */
final class EntryContents implements StateMachine.DataApi {

    private static final Logger LOG = System.getLogger(EntryContents.class.getName());

    /** The size of a payload file. Smaller files need more directory fsyncs; larger files free their space later. */
    private static final int PAYLOAD_FILE_BYTES = 16 << 20;

    private static final long CLOSE_SECONDS_MAX = 10;

    /**
     * How long to give Ratis to purge its log before the contents of the purged entries are released. Ratis does not
     * report when a purge has finished. If the purge takes longer, the contents are released after the next checkpoint.
     */
    private static final long PURGE_MILLIS = 100;

    private final Disk disk;
    private final ExecutorService writer;
    private final PayloadLog payloads;
    private final LargeEntries large;
    private final StateMachine.DataApi beforeFsync;
    private final Consumer<Throwable> onDamage;

    /** All entries before this index have been purged. */
    private volatile long first;

    /**
     * @param directory the parent directory of all Raft logs of this node
     * @param beforeFsync called before each fsync of the Ratis segment files
     * @param onDamage called when a payload that a follower needs is corrupt
     */
    EntryContents(
            Disk disk, Path directory, String shard, StateMachine.DataApi beforeFsync, Consumer<Throwable> onDamage)
            throws IOException {
        this.disk = disk;
        this.writer = Executors.newSingleThreadExecutor(DaemonThreads.named("mq-payloads-" + shard));
        this.payloads = PayloadLog.open(disk, directory.resolve("payloads").resolve(shard), PAYLOAD_FILE_BYTES, writer);
        this.large = LargeEntries.open(disk, directory.resolve("large").resolve(shard));
        this.beforeFsync = beforeFsync;
        this.onDamage = onDamage;
    }

    LargeEntries large() {
        return large;
    }

    /** Returns the content of a log entry as it was proposed, wherever that content is stored. */
    ByteString of(LogEntryProto entry) throws IOException {
        if (!Payloads.isSeparate(entry)) {
            return large.content(entry);
        }
        if (!Payloads.of(entry).isEmpty()) {
            return Payloads.of(entry);
        }
        return payloads.read(TermIndex.valueOf(entry)).orElseThrow(() -> missing(entry.getIndex()));
    }

    private IOException missing(long index) {
        return index < first
                ? new IOException("the Raft log has purged entry " + index)
                : new DamagedLogException("%s: the payload of entry %d is damaged or missing; %s"
                        .formatted(payloads.directory(), index, LogFiles.ADVICE));
    }

    @Override
    public CompletableFuture<?> write(LogEntryProto entry, TransactionContext transaction) {
        return payloads.append(TermIndex.valueOf(entry), Payloads.of(entry));
    }

    /**
     * {@inheritDoc}
     *
     * <p>Reports a failure by throwing, because a failed future would make Ratis close the log. The log must stay open,
     * since a read can fail for harmless reasons: the entry was just purged, or the thread was interrupted because this
     * replica lost leadership.
     *
     * @param transaction holds the payload until the entry is applied; may be null
     */
    @Override
    public CompletableFuture<ByteString> read(LogEntryProto entry, TransactionContext transaction) {
        LogEntryProto inMemory = transaction == null ? null : transaction.getLogEntry();
        try {
            return CompletableFuture.completedFuture(of(inMemory == null ? entry : inMemory));
        } catch (IOException e) {
            if (e instanceof DamagedLogException) {
                onDamage.accept(e);
            }
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        return beforeFsync.flush(index);
    }

    /** Returns the bytes stored outside the Ratis segment files. */
    long bytes() throws IOException {
        return payloads.bytes() + large.bytes();
    }

    /**
     * Releases the contents of the entries that Ratis has purged, after a short delay.
     *
     * @param current the directory of the Ratis segment files
     * @param start the first index that the checkpoint does not cover
     * @param last the last index in the log
     * @return a future that completes after the cleanup, or never if this object is closed first
     */
    CompletableFuture<Void> releasePurged(Path current, long start, long last) {
        Executor afterPurge = CompletableFuture.delayedExecutor(PURGE_MILLIS, TimeUnit.MILLISECONDS, writer);
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        releasePurgedNow(current, start, last);
                    } catch (IOException e) {
                        LOG.log(
                                Level.DEBUG,
                                "Payloads of purged entries stay on the disk until the next checkpoint",
                                e);
                    }
                },
                afterPurge);
    }

    /**
     * Fsyncs the Ratis directory before releasing the contents of purged entries. Ratis does not fsync its deletions,
     * so a power failure could otherwise bring back entries whose contents are gone.
     */
    private void releasePurgedNow(Path current, long start, long last) throws IOException {
        long kept = Math.min(start, new LogFiles(disk).firstIndex(current).orElse(start));
        if (kept > first) {
            disk.forceDirectory(current);
            first = kept;
        }
        payloads.releaseBefore(first);
        large.deletePurged(first, last);
    }

    /** Waits for pending writes to finish. Call this after Ratis has closed the log for the last time. */
    void close() {
        ClusterThreads.stop(writer, CLOSE_SECONDS_MAX);
    }
}
