package io.mq.core.broker.shard;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.Checkpointer;
import io.mq.core.checkpoint.IncomingRaftSnapshot;
import io.mq.core.command.LogPosition;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.journal.CatchUpLimits;
import io.mq.core.journal.Journal;
import io.mq.core.journal.JournalInspection;
import io.mq.core.journal.RaftLog;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.state.ShardState;
import io.mq.core.state.log.SegmentName;
import io.mq.core.state.part.StateListener;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.DamagedSegments;
import io.mq.core.storage.LogStorage;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The persistent part of a shard: its state, journal and checkpoints.
 *
 * <p>Opening a shard runs recovery, which loads the last checkpoint, replays the journal, and truncates any log data
 * beyond the recovered state. Recovery ends with a new checkpoint, because the previous process may not have fsynced
 * its files. This makes the recovered data durable before any new write is acknowledged.
 */
public final class ShardData implements Closeable {

    private static final Logger LOG = System.getLogger(ShardData.class.getName());

    private final ShardDataConfig config;
    private final ShardState state;
    private final Journal journal;
    private final Checkpointer checkpointer;
    private final CheckpointStore store;
    private final LogStorage storage;
    private final RecoverySummary recovery;
    private final Keyring keyring;
    private final AtomicBoolean needsReserve = new AtomicBoolean();
    private volatile boolean isFrozen;
    private volatile EarlyEviction earlyEviction = (rows, isNeeded) -> {};

    /** Frees the local copies of segments that an incoming Raft snapshot shows as tiered. */
    @FunctionalInterface
    public interface EarlyEviction {
        /**
         * Erases each copy after verifying its object. Blocks on the object store.
         *
         * @param isNeeded asked before each segment, on any thread
         */
        void evict(List<TieredSegment> rows, Need isNeeded) throws IOException;
    }

    /** Tells whether more space is needed. */
    @FunctionalInterface
    public interface Need {
        boolean test() throws IOException;
    }

    /**
     * A shard's dependencies on its environment.
     *
     * @param threads creates the journal's writer thread, which must never be interrupted
     * @param housekeeping preallocates and recycles journal files
     * @param keyring holds the master keys configured on this node
     */
    public record Platform(
            Disk disk,
            ThreadFactory threads,
            Executor housekeeping,
            LongSupplier nanoClock,
            RandomGenerator random,
            Keyring keyring) {}

    private ShardData(
            ShardDataConfig config,
            ShardState state,
            Journal journal,
            Checkpointer checkpointer,
            CheckpointStore store,
            LogStorage storage,
            RecoverySummary recovery,
            Keyring keyring) {
        this.config = config;
        this.state = state;
        this.journal = journal;
        this.checkpointer = checkpointer;
        this.store = store;
        this.storage = storage;
        this.recovery = recovery;
        this.keyring = keyring;
    }

    /**
     * Recovers a shard and starts its journal. The caller must close the data directory, and must also close the store
     * if this method fails.
     *
     * @param listenerOf creates the listener for state changes after the recovery
     * @throws StartupException if the shard cannot be recovered; the message gives the cause
     */
    public static ShardData open(
            ShardDataConfig config,
            Platform platform,
            ShardDirectory directory,
            CheckpointStore store,
            JournalSource journals,
            RecoveryMemory memory,
            Function<ShardState, StateListener> listenerOf) {
        LogStorage storage = LogStorage.on(platform.disk(), config.openFilesMax(), config.tailBytesMax());
        try {
            try {
                return recover(config, platform, directory, store, storage, journals, memory, listenerOf);
            } catch (IOException | RuntimeException e) {
                storage.files().close();
                throw e;
            }
        } catch (CorruptFileException e) {
            throw new StartupException(StartupFailure.CORRUPT_DATA, "stored data is damaged: " + e.getMessage(), e);
        } catch (DiskFullException e) {
            throw diskFull(directory, e);
        } catch (IOException | UncheckedIOException e) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "cannot recover from the data directory %s: %s".formatted(directory.root(), e.getMessage()),
                    e);
        }
    }

    private static ShardData recover(
            ShardDataConfig config,
            Platform platform,
            ShardDirectory directory,
            CheckpointStore store,
            LogStorage storage,
            JournalSource journals,
            RecoveryMemory memory,
            Function<ShardState, StateListener> listenerOf)
            throws IOException {
        long startNanos = platform.nanoClock().getAsLong();
        IncomingRaftSnapshot.finish(directory, store);
        memory.requireHeapFor(store);
        StateImage image = store.load();
        RequiredKeys keys = new RequiredKeys(platform.keyring());
        keys.check(image);
        ShardConsistency consistency = new ShardConsistency(directory, journals.isLocal());
        consistency.requireCheckpointAndJournal(
                store.exists() ? Optional.of(image.applied()) : Optional.empty(), keys::check);
        ShardState state = ShardState.restore(image, directory, storage);
        JournalSource.Replayed replay = memory.replay(journals, image.applied(), state);
        consistency.requireKnownLogs(state);
        long truncatedBytes = state.completeRecovery();
        if (truncatedBytes > 0 && journals.isLocal()) {
            LOG.log(
                    Level.WARNING,
                    "Truncated {0} bytes from the ends of logs in {1}: the node stopped before it journaled them",
                    truncatedBytes,
                    directory.topics());
        }
        if (!journals.isReplicated() && replay.applied().equals(LogPosition.START)) {
            state.beginWithNewestLevel();
        }
        Checkpointer checkpointer = new Checkpointer(state, store, directory, platform.nanoClock());
        if (!checkpointer.checkpointAfterReplay(replay.applied())) {
            throw diskFull(directory, null);
        }
        state.setListener(listenerOf.apply(state));
        long journalFile = JournalInspection.newestFile(directory.disk(), directory.journal()) + 1;
        Journal journal = journals.open(replay.applied(), journals.isLocal() ? state : memory.guard(state));
        if (!journals.isReplicated()) {
            directory.lastStart().advanceTo(journalFile);
        }
        RecoverySummary recovery = new RecoverySummary(
                replay.commands(), replay.bytes(), platform.nanoClock().getAsLong() - startNanos);
        return new ShardData(config, state, journal, checkpointer, store, storage, recovery, platform.keyring());
    }

    private static StartupException diskFull(ShardDirectory directory, Throwable cause) {
        return new StartupException(
                StartupFailure.DISK_FULL,
                "the disk of %s is too full for recovery, which needs space for a checkpoint and the messages that it replays; free some space and start again"
                        .formatted(directory.root()),
                cause);
    }

    public ShardState state() {
        return state;
    }

    public Journal journal() {
        return journal;
    }

    public Checkpointer checkpointer() {
        return checkpointer;
    }

    /** Has the segment verified and repaired that a piece of a snapshot names. Ignores any other piece. */
    public void reportDamage(String piece, String finding) {
        Path file = Path.of(piece);
        SegmentName.parse(file, state.catalog()::find)
                .ifPresent(name -> state.logs()
                        .find(name.log())
                        .ifPresent(log ->
                                log.damage().report(name.baseOffset(), new CorruptFileException(file, 0, finding))));
    }

    /** Asks for a part of the reserve file, because the Raft log has no space. Thread-safe. */
    public void requestReserve() {
        needsReserve.set(true);
    }

    /** Returns whether {@link #requestReserve} was called since the last call of this method. */
    public boolean takeReserveRequest() {
        return needsReserve.getAndSet(false);
    }

    /**
     * Stops the background tasks that change segment files, because this replica may have the only copy of messages
     * that its cluster has lost. Thread-safe.
     */
    public void freeze() {
        isFrozen = true;
    }

    public boolean isFrozen() {
        return isFrozen;
    }

    public EarlyEviction earlyEviction() {
        return earlyEviction;
    }

    public void setEarlyEviction(EarlyEviction eviction) {
        earlyEviction = eviction;
    }

    public DamagedSegments damagedSegments() {
        return storage.damaged();
    }

    public RecoverySummary recovery() {
        return recovery;
    }

    /**
     * Returns whether the Raft log may store the payloads of large entries in separate files. Thread-safe.
     *
     * <p>The result is false while encryption is configured but not active yet: payload files are reused instead of
     * deleted, so unencrypted messages would remain on disk.
     */
    public boolean mayUsePayloadFiles() {
        return keyring.masterKeyId().isEmpty() || state.keys().masterKeyId().isPresent();
    }

    /** Returns the free disk space below which publishing is refused. */
    public long freeBytesMin() {
        return config.journal().freeBytesMin();
    }

    /** Returns how large the Raft log may grow for absent replicas, given the disk's free space. */
    public CatchUpLimits catchUpLimits(long usableBytes) {
        return config.catchUp().perShard(config.shards(), usableBytes - freeBytesMin());
    }

    /** Takes a checkpoint. Returns false if the disk is full. */
    public boolean checkpoint() throws IOException {
        return checkpointer.checkpoint(journal);
    }

    /**
     * Replaces the shard's state and files with a snapshot from another node. See {@link Checkpointer#install}.
     *
     * @return the log position that the shard's state has reached afterwards
     */
    public LogPosition install(IncomingRaftSnapshot snapshot, RaftLog.Replica replica) throws IOException {
        return checkpointer.install(snapshot, journal, replica);
    }

    /**
     * Completes the submitted commands and closes all files. Takes no checkpoint, so callers that want a fast restart
     * should take one first.
     */
    @Override
    public void close() throws IOException {
        storage.damaged().close();
        journal.close();
        store.close();
        storage.files().close();
    }
}
