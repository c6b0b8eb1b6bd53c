package io.mq.core.recover;

import io.mq.core.command.LogPosition;
import io.mq.core.file.CorruptFileException;
import io.mq.core.journal.JournalSalvage;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Reads the formats that other modules own. No reader changes a file in the data directory. */
public record Readers(Checkpoints checkpoints, RaftLogs raftLogs) {

    /**
     * The readable part of a checkpoint.
     *
     * @param unreadable the tables that the image lacks
     */
    public record Checkpoint(StateImage image, Set<StateTable<?, ?>> unreadable) {}

    @FunctionalInterface
    public interface Checkpoints {
        /**
         * Returns empty if the store does not exist.
         *
         * @throws CorruptFileException if nothing can be read
         */
        Optional<Checkpoint> read(Path directory) throws IOException;
    }

    @FunctionalInterface
    public interface RaftLogs {
        /**
         * Visits a shard's intact Raft entries in order, except those that a snapshot from the leader has replaced.
         *
         * @param cluster the cluster id, if it is known
         * @return a description of the first damage after the checkpoint, if any
         */
        Optional<String> read(
                ShardDirectory shard, Optional<UUID> cluster, LogPosition checkpoint, JournalSalvage.Visitor visitor)
                throws IOException;
    }
}
