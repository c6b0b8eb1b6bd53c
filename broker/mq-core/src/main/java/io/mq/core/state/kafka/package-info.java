/** The state of Kafka's group coordinators. */
package io.mq.core.state.kafka;
