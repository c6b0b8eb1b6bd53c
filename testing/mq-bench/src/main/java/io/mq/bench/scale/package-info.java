/** Measures the overhead of many partitions and of many idle subscriptions. */
package io.mq.bench.scale;
