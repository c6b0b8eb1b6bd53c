package io.mq.ejb.cluster;

import io.mq.core.command.LogPosition;
import io.mq.core.journal.RaftLog.Replica;
import io.mq.ejb.ratis.ProposalRoute;
import io.mq.ejb.ratis.ShardEvents;
import io.mq.ejb.ratis.ShardReplica;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Connects a replica's log with the other nodes: proposals go to the leader, and checkpoints come from it. Exists before the
 * node is connected to them.
 *
 * <p>Safe for use by any thread.
 */
final class ReplicaLinks implements ShardEvents, ProposalRoute {

    private final ShardReplica replica;
    private final Supplier<Peers> peers;
    private final Supplier<ShardSeat> seat;
    private final Executor snapshots;
    private final Runnable onChange;

    /**
     * @param peers gives null until the node is connected to the others
     * @param seat is asked once the log is open
     * @param snapshots may wait for the disk and for other nodes for long
     * @param onChange must not wait
     */
    ReplicaLinks(
            ShardReplica replica,
            Supplier<Peers> peers,
            Supplier<ShardSeat> seat,
            Executor snapshots,
            Runnable onChange) {
        this.replica = replica;
        this.peers = peers;
        this.seat = seat;
        this.snapshots = snapshots;
        this.onChange = onChange;
    }

    @Override
    public boolean mayKeepPayloadsApart() {
        return seat.get().data().mayKeepPayloadsApart();
    }

    @Override
    public void changed() {
        onChange.run();
    }

    @Override
    public Optional<String> leader() {
        return replica.leader();
    }

    @Override
    public CompletableFuture<byte[]> propose(String leader, byte[] proposal) {
        Peers current = peers.get();
        return current == null
                ? CompletableFuture.failedFuture(new IOException("this node is not connected to the others yet"))
                : current.propose(ClusterIdentity.nodeOf(leader), proposal);
    }

    @Override
    public CompletableFuture<LogPosition> fetchSnapshot(String leader, Replica target) {
        return seat.get().fetcher().fetch(ClusterIdentity.nodeOf(leader), target, snapshots);
    }
}
