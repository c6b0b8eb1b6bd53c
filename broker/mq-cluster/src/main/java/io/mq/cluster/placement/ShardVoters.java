package io.mq.cluster.placement;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The voters and observers of a shard, as input for voter placement.
 *
 * @param shard the shard's name
 * @param voters the nodes that have a voting replica
 * @param observers the nodes that have a non-voting replica
 * @param leader the current leader; empty if none is known
 */
public record ShardVoters(
        String shard, SortedSet<String> voters, SortedSet<String> observers, Optional<String> leader) {

    public ShardVoters {
        voters = new TreeSet<>(voters);
        observers = new TreeSet<>(observers);
    }
}
