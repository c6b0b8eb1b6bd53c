/** Runs Apache Kafka, with each node as a combined broker and controller, and drives it with Kafka's Java clients. */
package io.mq.bench.peers.kafka;
