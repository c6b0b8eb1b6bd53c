package io.mq.cluster.shard;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.ratis.ShardStatus;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The components of all shards on this node, in the order of their numbers. Thread-safe. */
public record LocalShards(List<ShardComponents> all) {

    private static final Logger LOG = System.getLogger(LocalShards.class.getName());

    public ShardComponents get(int shard) {
        return all.get(shard);
    }

    public Map<String, ShardComponents> byName() {
        return all.stream().collect(Collectors.toMap(ShardComponents::shard, components -> components));
    }

    /** Returns the status of each shard that has a replica on this node. */
    public Map<String, ShardStatus> states() {
        Map<String, ShardStatus> states = new TreeMap<>();
        for (ShardComponents components : all) {
            try {
                if (components.replica().exists()) {
                    states.put(components.shard(), components.replica().status());
                }
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "The replica is not available", e);
            }
        }
        return states;
    }

    /**
     * Returns whether every replica's node is present, and every present node matches. That includes nodes that are
     * still joining. Otherwise the cluster could start using a feature that one lacks, and would then have to reject it.
     */
    public boolean allNodesMatch(List<NodeInfo> present, Predicate<NodeInfo> predicate) {
        if (!present.stream().allMatch(predicate)) {
            return false;
        }
        Set<String> peerIds = present.stream().map(NodeInfo::peerId).collect(Collectors.toSet());
        Map<String, ShardStatus> states = states();
        return states.size() == all.size()
                && states.values().stream().allMatch(shard -> peerIds.containsAll(shard.replicas()));
    }

    /**
     * Returns the highest feature level that all present nodes support, or 0 unless they include a majority of the shard's
     * voters. Raft does not depend on the view, so nodes that are not in it may have elected this one.
     */
    public int levelOfMajority(int shard, List<NodeInfo> present) {
        ShardStatus status = states().get(Integer.toString(shard));
        return status != null
                        && status.isMajority(
                                present.stream().map(NodeInfo::peerId).toList())
                ? present.stream().mapToInt(NodeInfo::knownLevel).min().orElseThrow()
                : 0;
    }

    /** Returns the problems with checksums and Raft snapshots. */
    public List<String> problems() {
        return all.stream()
                .flatMap(each ->
                        Stream.of(each.checksums().dispute(), each.fetcher().problem()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** @param fetches the executor that fetches snapshots */
    public void deleteUnusedSnapshots(Executor fetches) {
        all.forEach(each -> each.snapshotServer().deleteExpired());
        all.forEach(each -> each.fetcher().deleteLeftovers(each.replica()::isUpToDate, fetches));
    }

    /** Fails the proposals that wait for other nodes, and refuses new ones. */
    public void stopForwarding() {
        all.forEach(each -> each.replica().setLagging(true));
    }

    public void closeSnapshots() {
        all.forEach(each -> each.snapshotServer().close());
    }
}
