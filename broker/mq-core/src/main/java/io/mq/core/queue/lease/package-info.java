/**
 * Leases messages to workers and long polls, according to their credit, selectors and keys, and the limits of their
 * group.
 */
package io.mq.core.queue.lease;
