/** Broker-independent workloads, so that the same code measures every broker. */
package io.mq.bench.peers.workload;
