package io.mq.cluster.ratis;

import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog;
import java.util.concurrent.CompletableFuture;

/** Lets a test carry out a replica's snapshot fetch step by step. */
record ManualFetch(CompletableFuture<RaftLog.Replica> asked, CompletableFuture<LogPosition> fetched)
        implements ShardEvents {

    @Override
    public void changed() {}

    @Override
    public CompletableFuture<LogPosition> fetchSnapshot(String from, RaftLog.Replica replica) {
        asked.complete(replica);
        return fetched;
    }
}
