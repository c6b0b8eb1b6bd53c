package io.mq.core.state;

import io.mq.core.message.PartitionId;

/**
 * Names a page of bytes in a checkpoint.
 *
 * @param group empty for what belongs to no consumer group
 */
public record PageKey(String group, PartitionId partition, long number) {}
