package io.mq.core.queue.context;

import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;

/**
 * Names the partition that a background task or a deletion works on.
 *
 * @param group empty for work that concerns no group
 */
public record Subject(String topic, PartitionId partition, String group) {
    public Subject(Topic topic, QueueId queue) {
        this(topic.name(), queue.partition(), queue.group());
    }

    @Override
    public String toString() {
        return "partition %d of topic '%s'%s"
                .formatted(partition.partition(), topic, group.isEmpty() ? "" : " in group '" + group + "'");
    }
}
