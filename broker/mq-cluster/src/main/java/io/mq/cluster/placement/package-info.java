/** Pure functions with which the cluster coordinator chooses the leader and the voters of each shard. */
package io.mq.cluster.placement;
