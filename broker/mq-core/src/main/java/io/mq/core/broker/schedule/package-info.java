/**
 * Repeating schedules. {@link io.mq.core.broker.schedule.Schedules} has the operations, and the leader of the catalog
 * shard publishes the occurrences.
 */
package io.mq.core.broker.schedule;
