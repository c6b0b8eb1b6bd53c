package io.mq.cluster.node;

import io.mq.cluster.election.ElectionHistory;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.PeerStates.Sample;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardReplica;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.core.cluster.ClusterDescription.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** Feeds a shard's {@link ReplicationMonitor} and {@link ElectionHistory}. Confined to one thread. */
record ShardMonitor(
        ShardReplica replica, ElectionTimeout timeout, ReplicationMonitor replication, ElectionHistory elections) {

    ShardMonitor(ShardReplica replica, ElectionTimeout timeout, LongSupplier nanoClock) {
        this(
                replica,
                timeout,
                new ReplicationMonitor(replica.shard(), nanoClock),
                new ElectionHistory(timeout, nanoClock));
    }

    /** @param own the shard as this node knows it; empty if its Raft log is closed */
    void step(String self, boolean isHealthy, boolean wasPaused, Optional<ShardStatus> own, List<Sample> others)
            throws IOException {
        if (own.isPresent() && own.get().roleOf(self) == Role.LEADER) {
            elections.step(own.get(), Duration.ZERO, wasPaused);
            Set<String> silent = replica.followersSilentFor(timeout.extend(ReplicationMonitor.SILENCE_MAX));
            replication.step(self, isHealthy, own.get(), silent, others);
            return;
        }
        if (own.isPresent()) {
            elections.step(own.get(), replica.sinceLeaderWasHeard(), wasPaused);
        }
        PeerStates.statusAtLeader(
                        others, replica.shard(), own.map(ShardStatus::term).orElse(0L))
                .ifPresentOrElse(
                        atLeader -> replication.step(self, isHealthy, atLeader, Set.of(), others),
                        replication::suspend);
    }
}
