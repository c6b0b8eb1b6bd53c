package io.mq.ejb.ratis;

import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog.Replica;
import java.util.concurrent.CompletableFuture;

/** What a shard's log tells and asks the node that keeps a replica, on threads of the engine: nothing here may wait. */
public interface ShardEvents {

    /** Ignores what it is told, and has no snapshots to fetch. */
    ShardEvents NONE = new ShardEvents() {
        @Override
        public void changed() {
            // Nobody wants to know.
        }

        @Override
        public CompletableFuture<LogPosition> fetchSnapshot(String leader, Replica replica) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("nobody fetches snapshots here"));
        }
    };

    /** Whether what the log takes next may be written to a {@link PayloadLog}. */
    default boolean mayKeepPayloadsApart() {
        return true;
    }

    /** Another replica leads, or this one has begun or ceased to, or there are other replicas. */
    void changed();

    /**
     * The leader's log no longer has what this replica lacks: a snapshot is to be {@linkplain Replica#install installed}.
     *
     * @param leader the replica that has one
     * @return the position up to which the replica holds everything then
     */
    CompletableFuture<LogPosition> fetchSnapshot(String leader, Replica replica);
}
