package io.mq.client;

import java.util.Objects;

/** Identifies a partition by its topic name and partition number. */
public record TopicPartition(String topic, int partition) {

    public TopicPartition {
        Objects.requireNonNull(topic, "topic");
    }

    @Override
    public String toString() {
        return topic + "/" + partition;
    }
}
