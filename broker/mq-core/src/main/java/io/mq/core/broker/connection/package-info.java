/**
 * Connection records and what they own: client ids, temporary destinations and subscriptions. The leader of the catalog
 * shard runs these operations. It stores a claim before it creates a topic or group, and removes the claim only after
 * deleting them, so that a crash at any step leaves nothing without an owner.
 */
package io.mq.core.broker.connection;
