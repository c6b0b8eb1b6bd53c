package io.mq.cluster.shard;

import io.mq.cluster.clock.ClockMonitor;
import io.mq.cluster.ratis.ShardMembership;
import io.mq.cluster.ratis.ShardReplica;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.cluster.KnownLeadership;

/**
 * The components that this node has for one shard.
 *
 * @param replica this node's replica
 * @param membership changes the shard's replicas and leader
 * @param leadership publishes the current leader to the broker
 * @param data the state and storage to which the replica applies entries
 * @param snapshotServer serves snapshots to other nodes
 * @param fetcher fetches snapshots from other nodes
 * @param checksums compares the replica's state with the other replicas
 * @param clocks compares the node's clock with the other nodes; shared by all shards
 */
public record ShardComponents(
        ShardReplica replica,
        ShardMembership membership,
        KnownLeadership leadership,
        ShardData data,
        RaftSnapshotServer snapshotServer,
        RaftSnapshotFetcher fetcher,
        ChecksumMonitor checksums,
        ClockMonitor clocks) {

    public String shard() {
        return replica.shard();
    }
}
