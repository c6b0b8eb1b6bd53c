/**
 * Purges, and the background work of queues: dead letters, copies before retention, retries of damaged messages, and
 * scheduled messages that are due.
 */
package io.mq.core.queue.maintenance;
