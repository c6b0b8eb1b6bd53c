/** Benchmarks of snapshots, restores and tiered storage. */
package io.mq.bench.store;
