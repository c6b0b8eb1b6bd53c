package io.mq.core.broker.shard;

import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.journal.Journal;
import java.io.IOException;

/**
 * The journal source for a cluster node that may previously have run as a single node. The single-node journal is
 * replayed first, and the Raft log continues after its last command.
 *
 * @param single the journal that the node wrote while it ran as a single node
 * @param hasRaftLog whether the Raft log exists; it is created only after a checkpoint covers the whole single-node
 *     journal
 */
public record MigratingJournalSource(FileJournalSource single, RaftJournalSource raft, boolean hasRaftLog)
        implements JournalSource {

    @Override
    public boolean isReplicated() {
        return true;
    }

    @Override
    public boolean isLocal() {
        return !hasRaftLog;
    }

    @Override
    public Replayed replay(LogPosition checkpoint, StateMachine state) throws IOException {
        return hasRaftLog ? raft.replay(checkpoint, state) : single.replay(checkpoint, state);
    }

    @Override
    public Journal open(LogPosition applied, StateMachine state) throws IOException {
        if (hasRaftLog) {
            single.delete();
        }
        return raft.open(applied, state);
    }
}
