package io.mq.core.broker.group;

import io.mq.core.delivery.StartPosition;
import java.util.OptionalInt;

/**
 * A request to move a consumer group's offsets.
 *
 * @param partition the partition to seek in; empty for all partitions of the topic
 * @param to the position at which the group should continue
 * @param isDryRun whether to return the result without changing any offsets
 */
public record SeekRequest(String group, String topic, OptionalInt partition, StartPosition to, boolean isDryRun) {}
