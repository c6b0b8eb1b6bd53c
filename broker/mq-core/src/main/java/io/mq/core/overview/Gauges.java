package io.mq.core.overview;

import io.mq.core.cluster.ClusterDescription;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.admin.QueueStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The source of the values that the {@link Sampler} reads.
 *
 * <h2>Durability</h2>
 *
 * Not applicable: all methods are read-only.
 *
 * <h2>Threads</h2>
 *
 * Only the sampler's thread calls these methods. They may block on disk I/O, and briefly on other nodes.
 *
 * <h2>Failure</h2>
 *
 * Results omit items that are deleted concurrently or cannot be read, and nodes that do not respond.
 */
public interface Gauges {
    record TopicReading(Topic topic, long messages, long bytes, long scheduled) {}

    /** @param presence the group's members and problems, as far as this node knows them */
    record GroupReading(
            String name,
            GroupRecord.Kind kind,
            NodeReport.Presence presence,
            List<PartitionReading> partitions,
            List<QueueStatistics> queues,
            DeliveryLimits limits) {}

    /**
     * @param partition {@link #ALL} for the sum of a topic's partitions
     * @param consumed the group's position, which rises as the group consumes
     */
    record PartitionReading(String topic, int partition, long consumed, Lag lag) {

        static final int ALL = -1;

        public PartitionReading plus(PartitionReading other) {
            return new PartitionReading(topic, ALL, consumed + other.consumed, lag.plus(other.lag));
        }

        /** Returns the position among the group's readings of the topic. */
        int index() {
            return Math.max(0, partition);
        }
    }

    /**
     * The status of this node.
     *
     * @param isServing whether the node accepts and delivers messages
     * @param warnings conditions that may become problems
     * @param inDoubt the health problem that describes the transactions in doubt
     */
    record Self(String nodeId, String version, boolean isServing, List<String> warnings, Optional<String> inDoubt) {}

    /** @param reports the reports of the other nodes that responded, by node name */
    record Gathered(
            List<ClusterDescription.Node> nodes,
            List<ClusterDescription.Shard> shards,
            Map<String, NodeReport> reports) {}

    Self self();

    int topicCount();

    Set<String> groupNames();

    List<TopicReading> topics();

    List<GroupReading> groups(Set<String> names);

    /** Reads one group between two samples. Unlike {@link #groups}, it forgets nothing about the others. */
    Optional<GroupReading> group(String name);

    /** Returns the number of messages published and delivered through this node since startup, by topic id. */
    Map<Integer, Traffic> traffic();

    Gathered gather();
}
