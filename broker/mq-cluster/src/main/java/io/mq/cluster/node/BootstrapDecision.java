package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.NodeInfo;
import io.mq.core.config.ClusterSeeds;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides whether a node that belongs to no cluster yet forms a cluster, joins a cluster, or waits.
 *
 * <p>Exactly one node forms the cluster and the other nodes join it, whatever the order in which they start. A node
 * without data forms a cluster only if all seed nodes are reachable and none of them has data. This rule keeps a node
 * that has lost its disk from forming a second cluster. DNS discovery has no list of seeds, so it requires the
 * configured number of nodes to be reachable instead.
 */
sealed interface BootstrapDecision {

    /** Form a new cluster with this node as its first member. */
    record Form() implements BootstrapDecision {}

    /** Join an existing cluster. */
    record Join(UUID cluster) implements BootstrapDecision {}

    /** Wait, for the given reason. */
    record Wait(String reason) implements BootstrapDecision {}

    /**
     * @param present all reachable nodes that have identified themselves, including this node
     * @param unknown the number of reachable nodes that have not identified themselves yet
     * @param config the cluster settings; all nodes must list the same seeds in the same order
     */
    static BootstrapDecision of(NodeInfo self, List<NodeInfo> present, int unknown, ClusterConfig config) {
        List<NodeInfo> members =
                present.stream().filter(node -> node.cluster().isPresent()).toList();
        Optional<NodeInfo> member = members.stream().findFirst();
        for (NodeInfo node : members) {
            NodeInfo first = members.get(0);
            if (!node.cluster().equals(first.cluster())) {
                return new Wait(
                        "node %s belongs to cluster %s, but node %s to cluster %s; stop the nodes of the cluster that this node must not join, such as those from before a restore or recovery"
                                .formatted(
                                        first.nodeId(),
                                        first.cluster().orElseThrow(),
                                        node.nodeId(),
                                        node.cluster().orElseThrow()));
            }
        }
        Optional<NodeInfo> secured = (members.isEmpty() ? present : members)
                .stream().filter(NodeInfo::usesSignIn).findFirst();
        if (secured.isPresent() && config.signIn().isEmpty()) {
            return new Wait(
                    "node %s is secured, but sign-in is not configured on this node, so anyone could read the cluster's data here; run 'mq secure --authority DIR', or set mq.access.sign-in as on the other nodes"
                            .formatted(secured.get().nodeId()));
        }
        Optional<NodeInfo> rival = present.stream()
                .filter(node -> node.hasData() && !node.nodeId().equals(self.nodeId()))
                .findFirst();
        if (members.isEmpty() && self.hasData() && rival.isPresent()) {
            return new Wait(
                    "this node and node %s have each run on their own, and a cluster can begin with the data of only one node; start the others with empty data directories"
                            .formatted(rival.get().nodeId()));
        }
        if (members.isEmpty()
                && self.hasData()
                && self.shards() > 1
                && config.shards().isEmpty()) {
            // The count comes from restored or recovered data, so it is right whatever the other nodes assume.
            return new Form();
        }
        // Once a cluster exists, another joining node with a wrong count must not hold this node up.
        Optional<NodeInfo> other = (members.isEmpty() ? present : members)
                .stream().filter(node -> node.shards() != self.shards()).findFirst();
        if (other.isPresent()
                && config.shards().isEmpty()
                && !self.hasData()
                && ShardCount.of(present) != self.shards()) {
            return new Wait("this node started before it could learn that the shard count is %d; restart this node"
                    .formatted(ShardCount.of(present)));
        }
        if (other.isPresent()) {
            return new Wait(
                    "node %s has mq.cluster.shards=%d and this node mq.cluster.shards=%d; start all nodes with the same value, and keep the original value for an existing cluster"
                            .formatted(other.get().nodeId(), other.get().shards(), self.shards()));
        }
        if (member.isPresent() && member.get().reachedLevel() > self.knownLevel()) {
            return new Wait(self.whyTooOld(member.get().reachedLevel()));
        }
        if (member.isPresent()) {
            return self.hasData()
                    ? new Wait(
                            "node %s already belongs to a cluster, and joining would replace this node's own messages; start this node with an empty data directory"
                                    .formatted(member.get().nodeId()))
                    : new Join(member.get().cluster().orElseThrow());
        }
        if (self.hasData()) {
            return new Form();
        }
        Optional<NodeInfo> nodeWithData =
                present.stream().filter(NodeInfo::hasData).findFirst();
        if (nodeWithData.isPresent()) {
            return new Wait("node %s is about to form the cluster"
                    .formatted(nodeWithData.get().nodeId()));
        }
        return config.seeds().name().isPresent()
                ? decideByClusterSize(self, present, unknown, config.size())
                : decideBySeeds(self, present, config.seeds());
    }

    private static BootstrapDecision decideBySeeds(NodeInfo self, List<NodeInfo> present, ClusterSeeds seeds) {
        List<String> addresses =
                seeds.addresses().stream().map(HostAndPort::toString).toList();
        Set<String> reachable = present.stream().map(NodeInfo::clusterAddress).collect(Collectors.toSet());
        List<String> missing = addresses.stream()
                .filter(address -> !reachable.contains(address))
                .toList();
        return missing.isEmpty()
                ? formAt(addresses.get(0), self)
                : new Wait(
                        "no existing cluster was found; to form a new one, all of mq.cluster.seeds must be reachable, and %s %s missing"
                                .formatted(String.join(", ", missing), missing.size() == 1 ? "is" : "are"));
    }

    /**
     * Makes the decision for DNS discovery, where only the number of nodes is configured. Exactly that number must be
     * reachable. With an extra node, two nodes could see different subsets and each form a cluster.
     */
    private static BootstrapDecision decideByClusterSize(NodeInfo self, List<NodeInfo> present, int unknown, int size) {
        int reachable = present.size() + unknown;
        if (reachable < size) {
            return new Wait(
                    "no existing cluster was found; to form a new one, %d nodes must be reachable (mq.cluster.size), and %d %s"
                            .formatted(size, reachable, reachable == 1 ? "is" : "are"));
        }
        if (reachable > size) {
            return new Wait(
                    "no existing cluster was found, and %d nodes are too many to form a new one (mq.cluster.size=%d); stop the extra nodes, and restart them after the cluster has formed"
                            .formatted(reachable, size));
        }
        if (unknown > 0) {
            return new Wait("%d of the nodes have not identified themselves yet".formatted(unknown));
        }
        return formAt(
                present.stream()
                        .map(NodeInfo::clusterAddress)
                        .sorted()
                        .findFirst()
                        .orElseThrow(),
                self);
    }

    private static BootstrapDecision formAt(String address, NodeInfo self) {
        return address.equals(self.clusterAddress())
                ? new Form()
                : new Wait("the node at %s is about to form the cluster".formatted(address));
    }
}
