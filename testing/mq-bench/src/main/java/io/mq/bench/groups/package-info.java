/** Cluster benchmarks: delivery to many consumer groups, rebalancing and failover. */
package io.mq.bench.groups;
