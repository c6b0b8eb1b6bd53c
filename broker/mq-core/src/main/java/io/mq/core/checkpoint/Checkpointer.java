package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.file.NumberedFile;
import io.mq.core.journal.Journal;
import io.mq.core.journal.RaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.ShardState;
import io.mq.core.state.log.Logs;
import io.mq.core.state.log.SegmentName;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.LogState;
import io.mq.core.storage.SegmentErasure;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Takes a shard's checkpoints, in three steps. First it fsyncs the changed segments. Then it saves the changed state in
 * one transaction. Finally it lets the journal discard the commands that the saved state includes.
 *
 * <p>This order makes a crash safe at any point: the segments of the last saved checkpoint are on disk, and the journal
 * still has all later commands.
 *
 * <p>Thread-safe; checkpoints run one at a time. Callers block on disk I/O and must not be interrupted.
 */
public final class Checkpointer {

    private final ShardState state;
    private final CheckpointStore store;
    private final ShardDirectory directory;
    private final ObsoleteFiles obsoleteFiles;
    private final LongSupplier nanoClock;

    /** Changes from a failed save, to be included in the next save; null if there are none. Guarded by {@code this}. */
    private StateDelta unsaved;

    /**
     * The log index of the last saved checkpoint. It starts at -1 so that the first checkpoint after startup is saved
     * even if nothing has changed, which creates the store of a new node. Guarded by {@code this}.
     */
    private long savedIndex = -1;

    /** The position of the last saved checkpoint. Guarded by {@code this}. */
    private LogPosition saved = LogPosition.START;

    /**
     * The snapshots that other nodes are fetching, by number. Adding needs the lock on {@code this}. Removing does not,
     * so closing a snapshot never waits for a checkpoint's fsync.
     */
    private final Map<Long, OutgoingSnapshot> transfers = new ConcurrentHashMap<>();

    /** The snapshots that are being uploaded as a backup, by number. Locked like {@link #transfers}. */
    private final Map<Long, OutgoingSnapshot> backups = new ConcurrentHashMap<>();

    /** Changes that {@link #pinAt} has collected, or null. Accessed only while no command is being applied. */
    private CollectedChanges changesAtCut;

    private volatile boolean isDiskFull;

    /** The size of the rewritten files whose inputs an open snapshot still keeps. Guarded by {@code this}. */
    private long duplicatedBytes;

    /** The number of snapshots opened so far, used to give each a unique number. Guarded by {@code this}. */
    private long snapshots;

    /** The value of {@link Journal#bytesWritten} when the last saved checkpoint was taken. */
    private final AtomicLong coveredBytes = new AtomicLong();

    /** Whether an early checkpoint has been requested, for example to free disk space. */
    private volatile boolean isCheckpointRequested;

    private volatile long completedNanos;
    /**
     * The state changes collected for one checkpoint.
     *
     * @param journalBytes the number of bytes that the journal had written when the state changes were collected
     * @param backup receives the saved checkpoint, if a backup has asked for it
     */
    private record CollectedChanges(
            StateDelta delta, long journalBytes, Optional<CompletableFuture<PinnedCheckpoint>> backup) {}

    public Checkpointer(ShardState state, CheckpointStore store, ShardDirectory directory, LongSupplier nanoClock) {
        this.state = state;
        this.store = store;
        this.directory = directory;
        this.obsoleteFiles = new ObsoleteFiles(directory);
        this.nanoClock = nanoClock;
        this.completedNanos = nanoClock.getAsLong();
    }

    /**
     * Takes a checkpoint and blocks until it is saved.
     *
     * @return false if the disk is full and no safe checkpoint is possible; the journal then retains all commands
     * @throws IOException if the checkpoint fails. After a failure of the store, the changes are kept for the next
     *     attempt. After a failure of an fsync or of the journal, no further checkpoints are possible.
     */
    public boolean checkpoint(Journal journal) throws IOException {
        return checkpoint(journal, Runnable::run);
    }

    /** Like {@link #checkpoint(Journal)}, but fsyncs the partitions on the given executor, possibly in parallel. */
    public synchronized boolean checkpoint(Journal journal, Executor fsyncs) throws IOException {
        isCheckpointRequested = false;
        boolean isSaved = false;
        try {
            isSaved = tryCheckpoint(journal, fsyncs);
            return isSaved;
        } finally {
            if (!isSaved) {
                // This checkpoint may be the one that frees space, so the next attempt must not wait for the interval.
                requestCheckpoint();
                if (journal.isHealthy()) {
                    // The entries that a Raft log keeps for absent replicas may occupy the missing space.
                    release(journal);
                }
            }
        }
    }

    /**
     * A node that fetches a snapshot also needs the entries after that snapshot. A backup does not, so a slow object
     * store never makes the journal grow.
     */
    private void release(Journal journal) {
        journal.release(transfers.values().stream()
                .map(OutgoingSnapshot::position)
                .min(Comparator.comparingLong(LogPosition::index))
                .orElse(saved));
    }

    private boolean tryCheckpoint(Journal journal, Executor fsyncs) throws IOException {
        Optional<CollectedChanges> taken;
        try {
            taken = journal.view(applied -> collectChanges(journal, applied)).join();
        } catch (CompletionException e) {
            throw new IOException("could not read the state", e.getCause());
        }
        if (taken.isEmpty()) {
            return false;
        }
        StateDelta delta = taken.get().delta;
        try {
            SegmentFsync.force(delta, fsyncs);
        } catch (IOException e) {
            // After a failed fsync, the segments may have lost data that only the journal still holds. Fail the
            // journal, so that nothing more is acknowledged on this disk.
            journal.poison(e);
            throw e;
        }
        save(delta);
        coveredBytes.set(taken.get().journalBytes);
        release(journal);
        if (taken.get().backup.isEmpty()) {
            return true;
        }
        PinnedCheckpoint pinned = pin();
        if (!taken.get().backup.get().complete(pinned)) {
            pinned.files().close();
        }
        // That checkpoint was at an earlier cut, but the caller expects one that includes all commands so far.
        return checkpoint(journal, fsyncs);
    }

    /** Takes a checkpoint, and opens it for a backup. */
    public synchronized PinnedCheckpoint pinNow(Journal journal) throws IOException {
        if (!checkpoint(journal)) {
            throw new IOException("the disk is too full for a checkpoint");
        }
        return pin();
    }

    /**
     * Makes the next checkpoint save the state as it is now, and open it for a backup. Call this on the thread that
     * applies commands. It does not block. The future stays incomplete if that checkpoint is impossible or fails.
     */
    public void pinAt(LogPosition applied, Journal journal, CompletableFuture<PinnedCheckpoint> backup) {
        if (changesAtCut == null) {
            changesAtCut = state.takeDelta(applied)
                    .map(delta -> new CollectedChanges(delta, journal.bytesWritten(), Optional.of(backup)))
                    .orElse(null);
        }
    }

    private PinnedCheckpoint pin() throws IOException {
        StateImage image = store.load();
        return new PinnedCheckpoint(image, open(image, backups));
    }

    /** While the disk is full, obsolete files are deleted even if a backup has yet to upload them. */
    public void setDiskFull(boolean isFull) {
        if (isFull && !isDiskFull) {
            requestCheckpoint();
        }
        isDiskFull = isFull;
    }

    /** Opens the last checkpoint and its segment files as a snapshot for another node to fetch. */
    public synchronized OutgoingSnapshot openSnapshot() throws IOException {
        return open(store.load(), transfers);
    }

    private OutgoingSnapshot open(StateImage image, Map<Long, OutgoingSnapshot> registry) throws IOException {
        long number = ++snapshots;
        OutgoingSnapshot snapshot = OutgoingSnapshot.of(directory, image, number, () -> snapshotClosed(number));
        registry.put(number, snapshot);
        return snapshot;
    }

    /** Returns whether another node or a backup is currently reading a snapshot. */
    public synchronized boolean hasOpenSnapshots() {
        return !transfers.isEmpty() || !backups.isEmpty();
    }

    /**
     * Replaces segments with their rewritten file. The old files are deleted once no snapshot is open.
     *
     * @return false if nothing was replaced, also if an open snapshot prevents it
     */
    public synchronized boolean tryReplace(SegmentRewrite finished) throws IOException {
        if ((hasOpenSnapshots() && !mayKeepInputs(finished)) || !finished.tryReplace()) {
            return false;
        }
        duplicatedBytes += finished.bytes();
        obsoleteFiles.add(finished.log());
        deleteObsoleteFiles();
        return true;
    }

    /** The files that wait for a snapshot to close may take half of the free space. */
    private boolean mayKeepInputs(SegmentRewrite finished) throws IOException {
        return !finished.overwritesInput()
                && !isDiskFull
                && duplicatedBytes + finished.bytes() <= directory.disk().usableBytes(directory.root());
    }

    /** Deletes nothing while an open snapshot may still need the files. */
    private void deleteObsoleteFiles() {
        if (transfers.isEmpty() && (backups.isEmpty() || isDiskFull)) {
            obsoleteFiles.deleteAll();
            duplicatedBytes = 0;
        }
    }

    private void snapshotClosed(long number) {
        transfers.remove(number);
        backups.remove(number);
        // Request a checkpoint, which deletes the files that were retained for the snapshot.
        isCheckpointRequested = true;
    }

    /**
     * Replaces the shard's state and files with a snapshot from another node. The snapshot is discarded if it is not
     * ahead of the current state.
     *
     * @return the log position that the shard's state has reached afterwards
     * @throws IOException if the snapshot cannot be installed. An incomplete or corrupt snapshot leaves the shard
     *     unchanged. A failure during the installation also fails the journal.
     */
    public synchronized LogPosition install(IncomingRaftSnapshot snapshot, Journal journal, RaftLog.Replica replica)
            throws IOException {
        StateImage image = snapshot.check(state);
        AtomicBoolean isReplaced = new AtomicBoolean();
        LogPosition installed = replica.install(image.applied(), () -> {
            snapshot.accept();
            changesAtCut = null;
            backups.values().forEach(OutgoingSnapshot::markReplaced);
            state.discard();
            IncomingRaftSnapshot.finish(directory, store);
            state.replaceBy(image);
            isReplaced.set(true);
        });
        if (!isReplaced.get()) {
            IncomingRaftSnapshot.discard(directory);
            return installed;
        }
        unsaved = null;
        obsoleteFiles.clear();
        saved = image.applied();
        savedIndex = saved.index();
        directory.lastCheckpoint().advanceTo(savedIndex);
        coveredBytes.set(journal.bytesWritten());
        completedNanos = nanoClock.getAsLong();
        return installed;
    }

    /**
     * Frees the space of the messages that were deleted before an incoming snapshot was taken. The shard can still be
     * opened afterwards, but those messages are unreadable.
     *
     * @return the size of the erased segments
     */
    public synchronized long eraseDeletedBefore(IncomingRaftSnapshot snapshot, Journal journal) throws IOException {
        StateImage image = snapshot.image();
        try {
            long bytes = journal.view(
                            applied -> applied.index() < image.applied().index() ? eraseDeleted(snapshot, image) : 0L)
                    .join();
            if (bytes > 0) {
                backups.values().forEach(OutgoingSnapshot::markReplaced);
            }
            return bytes;
        } catch (CompletionException e) {
            throw new IOException("could not free the space of deleted messages: " + e.getMessage(), e.getCause());
        }
    }

    /** Frees the space of a local copy whose object this node has verified, even if the state lacks the row so far. */
    public synchronized void eraseCopy(SegmentLog log, TieredSegment row) throws IOException {
        backups.values().forEach(OutgoingSnapshot::markReplaced);
        SegmentErasure.eraseCopy(log, row);
    }

    /** Runs while no command is being applied. */
    private long eraseDeleted(IncomingRaftSnapshot snapshot, StateImage image) {
        Set<String> offered =
                snapshot.pieces().stream().map(SnapshotPiece::name).collect(Collectors.toSet());
        long bytes = 0;
        for (PartitionId id :
                state.catalog().topics().stream().flatMap(Topic::logs).toList()) {
            long start = image.rows(Catalog.TOPICS).containsKey(id.topicId())
                    ? image.rows(Logs.LOGS).getOrDefault(id, LogState.NEW).start()
                    : Long.MAX_VALUE;
            // The rest of such a segment is retained, and would be unreadable after an erased beginning.
            Predicate<Path> isInSnapshot = file -> offered.contains(SegmentName.pieceOf(file))
                    || image.rows(Logs.TIERED).containsKey(new Place(id, NumberedFile.numberOf(file)));
            bytes += state.logs()
                    .find(id)
                    .map(log -> SegmentErasure.eraseBefore(log, start, isInSnapshot))
                    .orElse(0L);
        }
        return bytes;
    }

    /** Collects the state changes since the last checkpoint. Runs on the journal's thread. */
    private Optional<CollectedChanges> collectChanges(Journal journal, LogPosition applied) {
        if (!journal.isHealthy()) {
            // Take no checkpoint after a journal failure. The failure may have been a failed fsync of a segment, in
            // which case only the journal still has that data. A checkpoint would let the journal discard it.
            throw new IllegalStateException("the journal has failed; restart mq, which verifies all files");
        }
        if (changesAtCut != null) {
            CollectedChanges earlier = changesAtCut;
            changesAtCut = null;
            return Optional.of(earlier);
        }
        long journalBytes = journal.bytesWritten();
        return state.takeDelta(applied).map(delta -> new CollectedChanges(delta, journalBytes, Optional.empty()));
    }

    /**
     * Takes the checkpoint at the end of recovery, before the journal is opened.
     *
     * @return false if the disk is full
     */
    public synchronized boolean checkpointAfterReplay(LogPosition applied) throws IOException {
        Optional<StateDelta> delta = state.takeDelta(applied);
        if (delta.isEmpty()) {
            return false;
        }
        SegmentFsync.force(delta.get(), Runnable::run);
        save(delta.get());
        obsoleteFiles.addLeftovers(state);
        obsoleteFiles.deleteAll();
        directory.deleteTree(directory.outgoing());
        return true;
    }

    private void save(StateDelta taken) throws IOException {
        StateDelta delta = unsaved == null ? taken : unsaved.followedBy(taken);
        unsaved = delta;
        if (!delta.isEmpty() || delta.applied().index() > savedIndex) {
            store.save(delta);
        }
        unsaved = null;
        saved = delta.applied();
        savedIndex = saved.index();
        obsoleteFiles.add(delta.files());
        try {
            directory.lastCheckpoint().advanceTo(savedIndex);
            completedNanos = nanoClock.getAsLong();
        } finally {
            // Delete even if the marker found no space.
            deleteObsoleteFiles();
        }
    }

    /** Returns the number of journal bytes that a restart would have to replay now. */
    public long uncoveredBytes(Journal journal) {
        return journal.bytesWritten() - coveredBytes.get();
    }

    /** Requests an early checkpoint. Only a checkpoint frees the disk space of deleted and expired messages. */
    public void requestCheckpoint() {
        isCheckpointRequested = true;
    }

    public boolean isCheckpointRequested() {
        return isCheckpointRequested;
    }

    /** Returns the monotonic time at which the last checkpoint completed. */
    public long completedNanos() {
        return completedNanos;
    }

    /** Returns the time elapsed since the last checkpoint completed. */
    public long ageNanos() {
        return nanoClock.getAsLong() - completedNanos;
    }

    /** Throws if the last checkpoint could not delete a file that is no longer needed. Does not block. */
    public void requireObsoleteFilesDeleted() throws IOException {
        obsoleteFiles.requireNoFailure();
    }
}
