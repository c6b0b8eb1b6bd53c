/** Kafka connections on Netty: framing, the order of requests and responses, memory limits and timeouts. */
package io.mq.kafka.transport;
