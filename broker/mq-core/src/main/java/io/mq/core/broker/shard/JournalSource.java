package io.mq.core.broker.shard;

import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.journal.Journal;
import java.io.IOException;

/** Replays and opens a shard's journal, which is either a set of local files or a replicated Raft log. */
public interface JournalSource {

    /** Returns whether the journal is replicated to other nodes. */
    boolean isReplicated();

    /**
     * The result of {@link #replay}.
     *
     * @param applied the position of the last command applied to the state
     * @param bytes the number of journal bytes read
     */
    record Replayed(LogPosition applied, long commands, long bytes) {}

    /**
     * Returns true if local journal files hold all commands after the checkpoint, and false if a Raft log holds them.
     */
    boolean isLocal();

    /** Applies the commands after the checkpoint that this node can recover without contacting other nodes. */
    Replayed replay(LogPosition checkpoint, StateMachine state) throws IOException;

    /** Opens the journal for the commands that follow {@code applied}. */
    Journal open(LogPosition applied, StateMachine state) throws IOException;
}
