/** The commands of Kafka's group coordinator. */
package io.mq.core.command.kafka;
