package io.mq.core.overview;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.message.GroupRecord;
import io.mq.core.message.Topic;
import io.mq.core.queue.QueueFigures;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the {@link Sampler} reads.
 *
 * <h2>Durability</h2>
 * None; reading changes nothing.
 *
 * <h2>Threads</h2>
 * The sampler's thread alone calls, and may be kept waiting for the disk and, briefly, for other nodes.
 *
 * <h2>Failure</h2>
 * What is deleted meanwhile, cannot be read or does not answer is left out.
 */
public interface Gauges {
    record TopicReading(Topic topic, long messages, long bytes, long scheduled) {}

    /** @param presence as far as this node knows */
    record GroupReading(
            String name,
            GroupRecord.Kind kind,
            NodeReport.Presence presence,
            List<PartitionReading> partitions,
            List<QueueFigures> queues) {}

    /** @param consumed messages that the group has behind it */
    record PartitionReading(String topic, int partition, long consumed, Lag lag) {}

    /**
     * This node.
     *
     * @param isServing whether it takes and delivers messages
     * @param warnings what is no problem yet
     */
    record Self(String nodeId, String version, boolean isServing, List<String> warnings) {}

    /** @param reports of the other nodes that have answered, by their names */
    record Gathered(
            List<ClusterDescription.Node> nodes,
            List<ClusterDescription.Shard> shards,
            Map<String, NodeReport> reports) {}

    Self self();

    int topicCount();

    Set<String> groupNames();

    List<TopicReading> topics();

    List<GroupReading> groups(Set<String> names);

    /** Messages through this node since its start, by the topic's id. */
    Map<Integer, Traffic> traffic();

    Gathered gather();
}
