package io.mq.core.broker;

import io.mq.core.message.Topic;
import io.mq.core.overview.Gauges;
import java.util.List;

/**
 * A topic and what is in it now.
 *
 * @param scheduled messages that are not due yet
 */
public record TopicDescription(Topic topic, List<PartitionDescription> partitions, long scheduled) {

    /**
     * One partition.
     *
     * @param start the first offset that is kept
     * @param end the offset that the next message gets
     * @param bytes stored
     */
    public record PartitionDescription(int partition, long start, long end, long bytes) {}

    /** Messages kept in all partitions. */
    public long messages() {
        return partitions.stream().mapToLong(p -> p.end() - p.start()).sum();
    }

    public long bytes() {
        return partitions.stream().mapToLong(PartitionDescription::bytes).sum();
    }

    public Gauges.TopicReading reading() {
        return new Gauges.TopicReading(topic, messages(), bytes(), scheduled);
    }
}
