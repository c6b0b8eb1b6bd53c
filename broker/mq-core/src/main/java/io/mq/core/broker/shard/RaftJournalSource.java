package io.mq.core.broker.shard;

import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.journal.Journal;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.RaftLog;
import java.io.IOException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Opens the Raft-based journal of a cluster node. {@code replay} applies nothing, because a node cannot determine by
 * itself which log entries after its checkpoint are committed. Raft applies those entries after the journal is open.
 *
 * @param logAfter returns the opener for a Raft log that continues after the given checkpoint
 * @param threads creates the journal's thread
 */
public record RaftJournalSource(
        RaftJournalConfig config,
        JournalListener listener,
        Function<LogPosition, RaftLog.Opener> logAfter,
        ThreadFactory threads)
        implements JournalSource {

    @Override
    public boolean isReplicated() {
        return true;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public Replayed replay(LogPosition checkpoint, StateMachine state) {
        return new Replayed(checkpoint, 0, 0);
    }

    @Override
    public Journal open(LogPosition applied, StateMachine state) throws IOException {
        return RaftJournal.open(config, applied, state, listener, logAfter.apply(applied), threads);
    }
}
