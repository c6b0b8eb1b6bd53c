/**
 * Compares mq with other brokers. Each run of each broker gets an empty directory, new broker processes and a new
 * client process, so that no run is affected by an earlier one.
 */
package io.mq.bench.peers;
