/** Single-node benchmarks of delivery to log groups, comparing server versions and filters. */
package io.mq.bench.delivery;
