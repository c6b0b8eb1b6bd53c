/**
 * Searches for messages across the partitions of a topic. Searches run in bounded steps on their own threads, so they
 * do not delay consumers.
 */
package io.mq.core.search;
