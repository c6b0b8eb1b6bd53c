package io.mq.core.cluster;

import io.mq.core.cluster.ClusterDescription.Role;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's cluster metrics.
 *
 * @param presentNodes the number of reachable nodes, including this one
 * @param isRolledBack whether this node runs on an older copy of its data, and has not rejoined yet
 * @param possibleLosses the number of reports that a replica has committed entries which others lack
 * @param certificateEnd the expiry time of the certificate that this node presents to other nodes; empty without TLS
 */
public record ClusterStatistics(
        int presentNodes,
        int possibleLosses,
        boolean isRolledBack,
        List<Shard> shards,
        Optional<Instant> certificateEnd) {

    /**
     * The metrics of this node's replica of a shard. All counts are since this node's startup.
     *
     * @param role {@link Role#ABSENT} if the replica is not participating in the shard
     * @param elections the number of Raft terms started
     * @param lagEntries on the leader, the number of log entries that each follower has not confirmed, by node name
     * @param failingVoters on the leader, the number of voters that do not replicate
     * @param isQuorumLost on the leader, whether no majority of the voters stores new entries
     * @param snapshotsReceived the number of snapshots installed from other nodes
     * @param snapshotsFailed the number of incoming snapshot transfers that failed
     * @param snapshotBytesReceived the bytes received in successful and failed transfers
     * @param snapshotBytesSent the snapshot bytes sent to other nodes
     * @param confirmedIndex the last log index at which this replica's checksum matched a majority
     * @param mismatchIndex the log index at which this replica may have diverged, or 0. At that index, another replica
     *     has a different checksum, and no majority confirms this replica's checksum.
     */
    public record Shard(
            String name,
            Role role,
            long term,
            long elections,
            Map<String, Long> lagEntries,
            int failingVoters,
            boolean isQuorumLost,
            long snapshotsReceived,
            long snapshotsFailed,
            long snapshotBytesReceived,
            long snapshotBytesSent,
            long confirmedIndex,
            long mismatchIndex) {}
}
