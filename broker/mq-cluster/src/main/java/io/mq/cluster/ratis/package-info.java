/** Implements {@link io.mq.core.journal.RaftLog} with Apache Ratis, and manages this node's replicas of the shards. */
package io.mq.cluster.ratis;
