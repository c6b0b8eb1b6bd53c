/** Converts record batches between Kafka's format and mq's, in both directions. */
package io.mq.kafka.record;
