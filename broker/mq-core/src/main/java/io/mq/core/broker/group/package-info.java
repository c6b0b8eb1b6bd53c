/** Subscriptions and consumer groups: settings, partition assignment, committed offsets and seeks. */
package io.mq.core.broker.group;
