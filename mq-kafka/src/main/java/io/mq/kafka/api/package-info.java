/** The contract between the listener and the handlers of Kafka's requests, and the mapping of errors. */
package io.mq.kafka.api;
