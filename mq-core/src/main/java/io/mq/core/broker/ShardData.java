package io.mq.core.broker;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.Checkpointer;
import io.mq.core.checkpoint.IncomingSnapshot;
import io.mq.core.command.Levels;
import io.mq.core.command.LogPosition;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.journal.Journal;
import io.mq.core.journal.JournalInspection;
import io.mq.core.journal.RaftLog;
import io.mq.core.seal.Keyring;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateImage;
import io.mq.core.state.StateListener;
import io.mq.core.storage.LogStorage;
import io.mq.core.storage.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The part of the broker that keeps things: state, journal and checkpoints over one data directory. Opening it recovers:
 * the last checkpoint, the logs cut back to it, the journal replayed, and the result checkpointed at once, so that
 * nothing which is acknowledged from then on rests on files that an earlier process may have left unforced.
 */
public final class ShardData implements Closeable {

    private static final Logger LOG = System.getLogger(ShardData.class.getName());

    private final ShardState state;
    private final Journal journal;
    private final Checkpointer checkpointer;
    private final CheckpointStore store;
    private final LogStorage storage;
    private final RecoverySummary recovery;
    private final Keyring keyring;

    /**
     * What it runs on.
     *
     * @param threads makes the journal's writer; the thread must never be interrupted
     * @param housekeeping prepares and recycles the journal's files
     * @param keyring with the master keys that the node was given
     */
    public record Platform(
            Disk disk,
            ThreadFactory threads,
            Executor housekeeping,
            LongSupplier nanoClock,
            RandomGenerator random,
            Keyring keyring) {}

    private ShardData(
            ShardState state,
            Journal journal,
            Checkpointer checkpointer,
            CheckpointStore store,
            LogStorage storage,
            RecoverySummary recovery,
            Keyring keyring) {
        this.state = state;
        this.journal = journal;
        this.checkpointer = checkpointer;
        this.store = store;
        this.storage = storage;
        this.recovery = recovery;
        this.keyring = keyring;
    }

    /**
     * Recovers and starts. The directory and the store stay the caller's to close, the store only if this fails.
     *
     * @param listenerOf makes the listener that is told of what happens after the recovery
     * @throws StartupException saying what stands in the way
     */
    static ShardData open(
            ShardDataConfig config,
            Platform platform,
            ShardDirectory directory,
            CheckpointStore store,
            JournalSource journals,
            RecoveryMemory memory,
            Function<ShardState, StateListener> listenerOf) {
        LogStorage storage = LogStorage.on(platform.disk(), config.openFilesMax(), config.tailBytesMax());
        try {
            return recover(platform, directory, store, storage, journals, memory, listenerOf);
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
            Platform platform,
            ShardDirectory directory,
            CheckpointStore store,
            LogStorage storage,
            JournalSource journals,
            RecoveryMemory memory,
            Function<ShardState, StateListener> listenerOf)
            throws IOException {
        long startNanos = platform.nanoClock().getAsLong();
        IncomingSnapshot.finish(directory, store);
        memory.requireRoomFor(store);
        StateImage image = store.load();
        RequiredKeys keys = new RequiredKeys(platform.keyring());
        keys.check(image);
        ShardConsistency consistency = new ShardConsistency(directory, journals.isLocal());
        consistency.requireCheckpointAndJournal(
                store.exists() ? Optional.of(image.applied()) : Optional.empty(), keys::check);
        ShardState state = ShardState.restore(image, directory, storage);
        JournalSource.Replayed replay = memory.replay(journals, image.applied(), state);
        consistency.requireKnownLogs(state);
        long cutBytes = state.completeRecovery();
        if (cutBytes > 0 && journals.isLocal()) {
            LOG.log(
                    Level.WARNING,
                    "Cut {0} bytes off the ends of logs in {1}: the node stopped before it journaled them",
                    cutBytes,
                    directory.topics());
        }
        if (!journals.isShared() && replay.applied().equals(LogPosition.START)) {
            state.beginWithNewestLevel();
        }
        Checkpointer checkpointer = new Checkpointer(state, store, directory, platform.nanoClock());
        if (!checkpointer.checkpointAfterReplay(replay.applied())) {
            throw diskFull(directory, null);
        }
        state.setListener(listenerOf.apply(state));
        long journalFile = JournalInspection.newestFile(directory.disk(), directory.journal()) + 1;
        Journal journal = journals.open(replay.applied(), journals.isLocal() ? state : memory.guard(state));
        if (!journals.isShared()) {
            directory.lastStart().advanceTo(journalFile);
        }
        RecoverySummary recovery = new RecoverySummary(
                replay.commands(), replay.bytes(), platform.nanoClock().getAsLong() - startNanos);
        return new ShardData(state, journal, checkpointer, store, storage, recovery, platform.keyring());
    }

    private static StartupException diskFull(ShardDirectory directory, Throwable cause) {
        return new StartupException(
                StartupFailure.DISK_FULL,
                "the disk of %s has no room to recover what the journal holds; free some space and start again"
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

    public RecoverySummary recovery() {
        return recovery;
    }

    /**
     * Whether a replicated log may keep payloads in files that it uses again. A version to which the node may go back could not
     * read them, and plain text would stay in them after an encryption that is about to begin. Any thread may ask.
     */
    public boolean mayKeepPayloadsApart() {
        boolean isEncryptionAhead =
                keyring.masterKeyId().isPresent() && state.keys().masterKeyId().isEmpty();
        return state.featureLevel() >= Levels.PAYLOADS && !isEncryptionAhead;
    }

    /** @return false where the disk is full */
    public boolean checkpoint() throws IOException {
        return checkpointer.checkpoint(journal);
    }

    /**
     * Replaces everything by another node's checkpoint; see {@link Checkpointer#install}.
     *
     * @return up to where this node has everything now
     */
    public LogPosition install(IncomingSnapshot snapshot, RaftLog.Replica replica) throws IOException {
        return checkpointer.install(snapshot, journal, replica);
    }

    /** Finishes what was submitted and closes everything; whoever wants a quick next start checkpoints before. */
    @Override
    public void close() throws IOException {
        journal.close();
        store.close();
        storage.files().close();
    }
}
