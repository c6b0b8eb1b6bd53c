/** The Kafka listener, which serves Kafka's wire protocol from the broker's topics and groups. */
package io.mq.kafka;
