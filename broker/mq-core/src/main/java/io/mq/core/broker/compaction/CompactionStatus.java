package io.mq.core.broker.compaction;

/**
 * The state of this node's cleaner. The counts are since the node started.
 *
 * @param pendingBytes the size of the segments that the leaders have released for compaction, and that this node has yet
 *     to examine
 * @param readBytes the uncompressed size of the batches read
 */
public record CompactionStatus(long pendingBytes, long passes, long readBytes, long removedMessages, long freedBytes) {}
