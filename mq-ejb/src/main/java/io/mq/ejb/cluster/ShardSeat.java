package io.mq.ejb.cluster;

import io.mq.core.broker.ShardData;
import io.mq.core.cluster.KnownLeadership;
import io.mq.ejb.ratis.ShardMembership;
import io.mq.ejb.ratis.ShardReplica;

/**
 * A node's part in one shard, but for what is decided about it.
 *
 * @param replica this node's own
 * @param membership who keeps replicas and who leads, where it is to be changed
 * @param leadership what the broker is told of that
 * @param data what this node's replica drives
 * @param lender lends its checkpoints to others
 * @param fetcher fetches theirs
 * @param checksums compares what it has applied with what they have
 */
record ShardSeat(
        ShardReplica replica,
        ShardMembership membership,
        KnownLeadership leadership,
        ShardData data,
        SnapshotLender lender,
        SnapshotFetcher fetcher,
        ChecksumWatch checksums) {

    String shard() {
        return replica.shard();
    }
}
