package io.mq.cluster.node;

import io.mq.cluster.ratis.ShardStatus;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Transfers leadership of this node's shards before a shutdown, so that clients do not have to wait for failure
 * detection.
 */
final class LeadershipHandover {

    private static final Logger LOG = System.getLogger(LeadershipHandover.class.getName());

    private static final long TIMEOUT_SECONDS = 3;

    private LeadershipHandover() {}

    /**
     * Transfers each shard that this node leads to the most up-to-date voter, preferring nodes that are eligible to
     * lead. If a transfer fails, the remaining replicas elect a leader later.
     *
     * @param present the reachable nodes
     */
    static void run(List<ShardComponents> shardComponents, List<NodeInfo> present) {
        Set<String> all = peers(present, node -> true);
        Set<String> fit = peers(present, NodeInfo::mayLead);
        List<CompletableFuture<Void>> handovers = new ArrayList<>();
        for (ShardComponents components : shardComponents) {
            handovers.add(start(components, fit, all)
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .handle((done, failure) -> {
                        if (failure != null) {
                            LOG.log(
                                    Level.INFO,
                                    "Could not transfer leadership of shard {0}, so the other nodes will elect a leader: {1}",
                                    components.shard(),
                                    failure.toString());
                        }
                        return null;
                    }));
        }
        CompletableFuture.allOf(handovers.toArray(CompletableFuture[]::new)).join();
    }

    private static CompletableFuture<Void> start(ShardComponents components, Set<String> fit, Set<String> all) {
        try {
            ShardStatus status = components.replica().status();
            Optional<String> next = status.mostUpToDateVoter(fit).or(() -> status.mostUpToDateVoter(all));
            return status.isLeading() && next.isPresent()
                    ? components.membership().transfer(next.get())
                    : CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The Raft log is closed, so there is no leadership to transfer", e);
            return CompletableFuture.completedFuture(null);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Set<String> peers(List<NodeInfo> nodes, Predicate<NodeInfo> which) {
        return nodes.stream().filter(which).map(NodeInfo::peerId).collect(Collectors.toSet());
    }
}
