package io.mq.core.message;

/** A partition as one queue group works on it. */
public record QueueId(String group, PartitionId partition) {}
