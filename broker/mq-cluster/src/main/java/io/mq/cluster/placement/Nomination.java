package io.mq.cluster.placement;

/**
 * A proposal that a node should lead a shard. The actual leader is still decided by a Raft election.
 *
 * @param isHandover true if the current leader is reachable and should transfer leadership; false if the node should
 *     start an election
 */
public record Nomination(String shard, String node, boolean isHandover) {}
