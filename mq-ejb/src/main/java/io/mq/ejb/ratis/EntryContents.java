package io.mq.ejb.ratis;

import io.mq.core.file.Disk;
import io.mq.ejb.ratisfixes.Payloads;
import io.mq.ejb.thread.ClusterThreads;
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
 * What was proposed to one log, wherever it is kept: small entries in the engine's files, those with many messages in a
 * {@link PayloadLog}, and the largest in {@link LargeEntries}. The engine writes an entry once its payload is on the disk.
 *
 * <p>Safe for use by any thread.
 */
final class EntryContents implements StateMachine.DataApi {

    private static final Logger LOG = System.getLogger(EntryContents.class.getName());

    /** To begin a file takes a force of its directory; a file is given up as a whole. */
    private static final int PAYLOAD_FILE_BYTES = 16 << 20;

    private static final long CLOSE_SECONDS_MAX = 10;

    /** Ratis does not report the end of a purge. What it deletes later than this is found after the next checkpoint. */
    private static final long PURGE_MILLIS = 100;

    private final Disk disk;
    private final ExecutorService writer;
    private final PayloadLog payloads;
    private final LargeEntries large;
    private final StateMachine.DataApi beforeForce;
    private final Consumer<Throwable> onDamage;

    /** The log has forgotten all entries before this index. */
    private volatile long first;

    /**
     * @param directory of all logs of the node
     * @param beforeForce is asked before each force of the engine's files
     * @param onDamage is told where a payload that a follower needs is damaged
     */
    EntryContents(
            Disk disk, Path directory, String shard, StateMachine.DataApi beforeForce, Consumer<Throwable> onDamage)
            throws IOException {
        this.disk = disk;
        this.writer = Executors.newSingleThreadExecutor(ClusterThreads.named("mq-payloads-" + shard));
        this.payloads = PayloadLog.open(disk, directory.resolve("payloads").resolve(shard), PAYLOAD_FILE_BYTES, writer);
        this.large = LargeEntries.open(disk, directory.resolve("large").resolve(shard));
        this.beforeForce = beforeForce;
        this.onDamage = onDamage;
    }

    LargeEntries large() {
        return large;
    }

    /** What was proposed, for an entry that the log has. */
    ByteString of(LogEntryProto entry) throws IOException {
        if (!Payloads.isApart(entry)) {
            return large.content(entry);
        }
        if (!Payloads.of(entry).isEmpty()) {
            return Payloads.of(entry);
        }
        return payloads.read(TermIndex.valueOf(entry)).orElseThrow(() -> missing(entry.getIndex()));
    }

    private IOException missing(long index) {
        return index < first
                ? new IOException("the log has forgotten entry " + index)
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
     * <p>A failure is thrown. Over one in the answer the engine ends the log, though the entry may just have been forgotten, or
     * the thread been interrupted because this replica leads no more.
     *
     * @param transaction has the payload until the entry is applied; may be null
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
        return beforeForce.flush(index);
    }

    /** What the entries have on the disk beside the engine's files. */
    long bytes() throws IOException {
        return payloads.bytes() + large.bytes();
    }

    /**
     * Gives up, a little later, what belongs to entries that the engine has deleted.
     *
     * @param current where the engine's files are
     * @param start the first index that the checkpoint does not hold
     * @param last index in the log
     * @return completes when that is done; never, if this is closed first
     */
    CompletableFuture<Void> forget(Path current, long start, long last) {
        Executor afterPurge = CompletableFuture.delayedExecutor(PURGE_MILLIS, TimeUnit.MILLISECONDS, writer);
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        forgetDeleted(current, start, last);
                    } catch (IOException e) {
                        LOG.log(
                                Level.DEBUG,
                                "Payloads of purged entries stay on the disk until the next checkpoint",
                                e);
                    }
                },
                afterPurge);
    }

    /** The engine forces no deletion: after a power cut it would have entries again, and no content for them. */
    private void forgetDeleted(Path current, long start, long last) throws IOException {
        long kept = Math.min(start, new LogFiles(disk).firstIndex(current).orElse(start));
        if (kept > first) {
            disk.forceDirectory(current);
            first = kept;
        }
        payloads.forget(first);
        large.forget(first, last);
    }

    /** Returns when nothing is written any more. To be called when the engine has closed the log for good. */
    void close() {
        ClusterThreads.stop(writer, CLOSE_SECONDS_MAX);
    }
}
