package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.Peers;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/** Determines how many shards a node opens if it belongs to no cluster yet. */
final class ShardCount {

    /**
     * Enough for JGroups to merge the views if discovery missed a running node. A node that is alone waits this long.
     */
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private ShardCount() {}

    /**
     * Returns the shard count according to the stored data and the setting, or empty if the node has neither.
     *
     * @throws StartupException if the setting differs from the number of shards that were restored or recovered
     */
    static OptionalInt findLocally(DataDirectory directory, OptionalInt configured) throws IOException {
        // A single node that was killed before its first checkpoint has data only in its journal.
        int stored = directory.disk().list(directory.shard(0).journal()).isEmpty() ? 0 : 1;
        for (ShardDirectory shard : DataDirectory.shards(directory.disk(), directory.root())) {
            // Ignore empty shards, which remain if the node started earlier but never joined a cluster.
            if (shard.lastCheckpoint().read() > 0) {
                stored = shard.shard() + 1;
            }
        }
        // The data of a single node may become the first shard of several.
        if (stored > 1 && configured.orElse(stored) != stored) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "mq.cluster.shards=%d, but the data directory %s has %d shards, and their number cannot change; start the node without mq.cluster.shards"
                            .formatted(configured.getAsInt(), directory.root(), stored));
        }
        return configured.isPresent() || stored == 0 ? configured : OptionalInt.of(stored);
    }

    /** Waits briefly for the other nodes, and returns the shard count that they announce. */
    static int learn(Peers peers, ClusterConfig config) throws InterruptedIOException {
        long polls = DISCOVERY_TIMEOUT.dividedBy(POLL_INTERVAL);
        try {
            for (int i = 0; i < polls && !isConclusive(peers.present(), config); i++) {
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the other nodes");
        }
        return of(peers.present());
    }

    private static boolean isConclusive(List<NodeInfo> present, ClusterConfig config) {
        List<String> reachable = present.stream().map(NodeInfo::clusterAddress).toList();
        return present.stream().anyMatch(node -> node.cluster().isPresent() || node.hasData())
                || (present.size() >= config.size()
                        && config.seeds().addresses().stream().allMatch(seed -> reachable.contains(seed.toString())));
    }

    /**
     * Returns the shard count of a cluster member, or else of a node with data, which will form the cluster. Among new
     * nodes the highest count wins, because a node without the setting announces 1.
     */
    static int of(List<NodeInfo> present) {
        return present.stream()
                .max(Comparator.comparing((NodeInfo node) -> node.cluster().isPresent())
                        .thenComparing(NodeInfo::hasData)
                        .thenComparingInt(NodeInfo::shards))
                .map(NodeInfo::shards)
                .orElse(1);
    }
}
