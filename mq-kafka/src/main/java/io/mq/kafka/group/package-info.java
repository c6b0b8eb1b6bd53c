/**
 * Kafka's groups. Kafka's own group coordinator manages the members of both group protocols, and the offsets are those
 * of mq's log groups.
 */
package io.mq.kafka.group;
