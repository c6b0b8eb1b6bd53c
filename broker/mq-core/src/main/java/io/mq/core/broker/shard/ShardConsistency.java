package io.mq.core.broker.shard;

import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.journal.JournalInspection;
import io.mq.core.journal.JournalReplay;
import io.mq.core.state.ShardState;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Checks, without changing any file, that a shard's checkpoint, journal and segments are consistent with each other.
 * Recovery keeps only the messages that the checkpoint or the journal records, and truncates the rest. So recovery
 * would destroy messages if, for example, the checkpoint and journal had been replaced by older copies.
 *
 * @param hasLocalJournal true if local journal files hold all commands after the checkpoint, false if a Raft log does
 */
public record ShardConsistency(ShardDirectory directory, boolean hasLocalJournal) {

    /**
     * Checks that the checkpoint and the journal exist and are current. Must be called before the replay.
     *
     * @param checkpoint the checkpoint's position; empty if the store does not exist
     * @param seen receives each command that the local journal holds after the checkpoint
     * @throws StartupException if the checkpoint or the journal is missing or too old
     * @throws CorruptFileException if the journal is damaged
     */
    public void requireCheckpointAndJournal(Optional<LogPosition> checkpoint, Consumer<Command<?>> seen)
            throws IOException {
        long saved = directory.lastCheckpoint().read();
        long applied = checkpoint.map(LogPosition::index).orElse(0L);
        boolean hasTopics = !directory.topicDirectories().isEmpty();
        AtomicLong reached = new AtomicLong(applied);
        if (hasLocalJournal) {
            boolean isCheckpointCurrent = checkpoint.isPresent() && applied >= saved;
            if (isCheckpointCurrent && (hasTopics || applied > 0)) {
                requireCurrentJournal();
            }
            try {
                JournalReplay.check(
                        directory.disk(),
                        directory.journal(),
                        applied,
                        seen.andThen(command -> reached.incrementAndGet()));
            } catch (CorruptFileException e) {
                // An outdated checkpoint can make an intact journal look corrupt, because the journal files that follow
                // the checkpoint may have been deleted since. In that case, report the checkpoint as the cause.
                if (!isCheckpointCurrent) {
                    throw oldCheckpoint(checkpoint, saved, e);
                }
                throw e;
            }
        }
        if (reached.get() < saved || (checkpoint.isEmpty() && hasTopics && reached.get() == 0)) {
            throw oldCheckpoint(checkpoint, saved, null);
        }
        if (hasLocalJournal && hasTopics) {
            requireCurrentJournal();
        }
    }

    private StartupException oldCheckpoint(Optional<LogPosition> checkpoint, long saved, Throwable cause) {
        String finding = checkpoint
                .map(found ->
                        "is older than the stored messages: it ends at index %d, but a checkpoint at index %d was saved"
                                .formatted(found.index(), saved))
                .orElse("is missing");
        return refusal(
                "%s %s, and it cannot be rebuilt from a journal".formatted(directory.checkpoint(), finding), cause);
    }

    private void requireCurrentJournal() throws IOException {
        long newest = JournalInspection.newestFile(directory.disk(), directory.journal());
        if (newest == 0) {
            throw refusal(
                    "the journal is missing: there is none in %s, and no Raft log of a cluster in %s"
                            .formatted(directory.journal(), DataDirectory.raft(directory.root())),
                    null);
        }
        long opened = directory.lastStart().read();
        if (newest < opened) {
            throw refusal(
                    "%s is older than the stored messages: it ends with file %d, and the last start opened file %d"
                            .formatted(directory.journal(), newest, opened),
                    null);
        }
    }

    /**
     * Checks that every partition log and side log on disk is known to the recovered state. Must be called after the
     * replay. A crash cannot explain an unknown log, because a log is created only after the command that creates it is
     * durable.
     *
     * <p>Does nothing for a shard that uses Raft. Such a shard applies its latest commands only after startup, so its
     * state is still incomplete.
     *
     * @throws StartupException if there are unknown segments, which a later topic or side log would overwrite
     */
    void requireKnownLogs(ShardState state) throws IOException {
        if (!hasLocalJournal) {
            return;
        }
        for (Path path : directory.topicDirectories()) {
            OptionalInt id = ShardDirectory.topicIdOf(path);
            if (id.isEmpty() || state.hasDeleted(id.getAsInt())) {
                continue;
            }
            Set<Path> known = state.catalog().find(id.getAsInt()).stream()
                    .flatMap(topic -> topic.logs()
                            .filter(log -> state.logs().find(log).isPresent())
                            .map(log -> directory.partition(topic, log)))
                    .collect(Collectors.toSet());
            for (Path log : directory.disk().list(path)) {
                if (!known.contains(log) && !directory.disk().list(log).isEmpty()) {
                    throw refusal(
                            "%s holds messages that neither the checkpoint nor the journal records".formatted(log),
                            null);
                }
            }
        }
    }

    private StartupException refusal(String finding, Throwable cause) {
        return new StartupException(
                StartupFailure.CORRUPT_DATA,
                finding
                        + "; nothing was deleted. Restore any files that were moved or replaced. If that is impossible: "
                        + CorruptFileException.ADVICE.replace(
                                "DIR", directory.root().toString()),
                cause);
    }
}
