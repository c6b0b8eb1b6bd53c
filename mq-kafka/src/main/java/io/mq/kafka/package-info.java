/** The Kafka listener: its startup bean, and the assembly of the packages that serve Kafka's requests. */
package io.mq.kafka;
