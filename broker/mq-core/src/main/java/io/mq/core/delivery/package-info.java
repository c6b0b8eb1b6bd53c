/** Delivers messages to log consumers: subscriptions, consumer group membership and partition assignment. */
package io.mq.core.delivery;
