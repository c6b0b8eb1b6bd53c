package io.mq.core.cluster;

import io.mq.core.cluster.ClusterDescription.Role;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node's part in its cluster comes to, for metrics.
 *
 * @param presentNodes how many nodes are there, this one included
 * @param certificateEnd when the certificate expires by which the others know this node; empty without TLS
 */
public record ClusterFigures(int presentNodes, List<Shard> shards, Optional<Instant> certificateEnd) {

    /**
     * This node's replica of a shard.
     *
     * @param role {@link Role#ABSENT} where it takes no part
     * @param elections terms that have begun since this node's start
     * @param lagEntries by node, where this one leads: how many entries a follower is not known to have
     * @param snapshotsReceived checkpoints taken over from other nodes since this node's start
     * @param snapshotsFailed those that were not, and were begun
     * @param snapshotBytesReceived of both
     * @param snapshotBytesSent of checkpoints lent to other nodes since this node's start
     * @param confirmedIndex up to where a majority was last seen to have applied the same as this replica
     * @param mismatchIndex where this replica differs from another and no majority agrees with it; 0 if it does not
     */
    public record Shard(
            String name,
            Role role,
            long term,
            long elections,
            Map<String, Long> lagEntries,
            long snapshotsReceived,
            long snapshotsFailed,
            long snapshotBytesReceived,
            long snapshotBytesSent,
            long confirmedIndex,
            long mismatchIndex) {}
}
