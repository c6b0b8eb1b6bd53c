/**
 * Cluster membership and coordination: the node's identity ({@link io.mq.cluster.peer.ClusterIdentity}), forming and
 * joining a cluster, and the placement of leaders and voters ({@link io.mq.cluster.node.LeaderCoordinator}). Other nodes are
 * reached through {@link io.mq.cluster.peer.Peers}, and the Raft logs through {@link io.mq.cluster.ratis.RatisNode}.
 */
package io.mq.cluster.node;
