/** Reads partitions for Kafka clients: the long poll over many partitions, and the lookup of offsets by create time. */
package io.mq.core.broker.kafka;
