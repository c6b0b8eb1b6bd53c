package io.mq.cluster.placement;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The voters and the leader of a shard, as input for leader placement.
 *
 * @param shard the shard's name
 * @param nodes the nodes that have a voting replica
 * @param leader the current leader; empty if none is known
 */
public record ShardReplicas(String shard, SortedSet<String> nodes, Optional<String> leader) {

    public ShardReplicas {
        nodes = new TreeSet<>(nodes);
    }
}
