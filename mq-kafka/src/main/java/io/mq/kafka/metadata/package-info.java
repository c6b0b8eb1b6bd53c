/** Tells Kafka clients which nodes and topics exist, and which node leads each partition. */
package io.mq.kafka.metadata;
