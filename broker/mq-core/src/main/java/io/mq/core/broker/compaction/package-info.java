/**
 * Log compaction. A shard's leader journals what may be removed ({@code CompactionPlanner}), and each node rewrites its
 * own segments accordingly ({@code Cleaner}).
 */
package io.mq.core.broker.compaction;
