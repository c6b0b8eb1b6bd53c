/**
 * Cluster membership and coordination: the node's identity ({@link io.mq.ejb.cluster.ClusterIdentity}), forming and
 * joining a cluster, and the placement of leaders and voters ({@link io.mq.ejb.cluster.LeaderCoordinator}). Other nodes are
 * reached through {@link io.mq.ejb.cluster.Peers}, and the Raft logs through {@link io.mq.ejb.ratis.RatisNode}.
 */
package io.mq.ejb.cluster;
