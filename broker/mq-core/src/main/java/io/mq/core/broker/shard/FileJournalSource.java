package io.mq.core.broker.shard;

import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.journal.FileJournal;
import io.mq.core.journal.Journal;
import io.mq.core.journal.JournalConfig;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.JournalReplay;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Replays and opens the file-based journal of a single node.
 *
 * @param directory the directory of the journal files
 */
public record FileJournalSource(
        JournalConfig config, ShardData.Platform platform, Path directory, JournalListener listener)
        implements JournalSource {

    @Override
    public boolean isReplicated() {
        return false;
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public Replayed replay(LogPosition checkpoint, StateMachine state) throws IOException {
        JournalReplay.Result replay = JournalReplay.run(platform.disk(), directory, checkpoint.index(), state);
        return new Replayed(LogPosition.of(replay.nextIndex() - 1), replay.commands(), replay.bytes());
    }

    /** Deletes the journal files. A checkpoint must already cover all of their commands. */
    void delete() throws IOException {
        platform.disk().deleteTree(directory);
    }

    @Override
    public Journal open(LogPosition applied, StateMachine state) throws IOException {
        return FileJournal.open(
                config,
                platform.disk(),
                directory,
                applied.index() + 1,
                state,
                listener,
                platform.threads(),
                platform.housekeeping(),
                platform.random(),
                // Reuse old journal files only if no master key is configured. A reused file may still contain
                // plaintext from before encryption was enabled.
                platform.keyring().masterKeyId().isEmpty());
    }
}
