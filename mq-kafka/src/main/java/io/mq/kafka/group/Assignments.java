package io.mq.kafka.group;

import io.mq.core.broker.topic.Topics;
import io.mq.core.message.topic.Topic;
import io.mq.kafka.metadata.TopicIds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.types.SchemaException;

/** Reads a member's partitions, by topic name, from Kafka's forms of an assignment. Leaves out those that do not exist. */
record Assignments(Topics topics) {

    /**
     * Reads an assignment of the classic protocol. Only those of consumers have a known format.
     *
     * @param protocolType null if the client's version does not say
     */
    Map<String, List<Integer>> of(String protocolType, byte[] assignment) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        if (assignment.length > 0 && (protocolType == null || protocolType.equals(ConsumerProtocol.PROTOCOL_TYPE))) {
            try {
                ConsumerProtocol.deserializeConsumerProtocolAssignment(ByteBuffer.wrap(assignment))
                        .assignedPartitions()
                        .forEach(each -> topics.find(each.topic())
                                .ifPresent(topic -> add(topic, each.partitions(), partitions)));
            } catch (SchemaException e) {
                // The group's leader may send any bytes. The member is then shown without partitions.
            }
        }
        return partitions;
    }

    Map<String, List<Integer>> of(ConsumerGroupHeartbeatResponseData.Assignment assignment) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        assignment
                .topicPartitions()
                .forEach(each -> TopicIds.find(topics, each.topicId())
                        .ifPresent(topic -> add(topic, each.partitions(), partitions)));
        return partitions;
    }

    Map<String, List<Integer>> of(ConsumerGroupDescribeResponseData.Assignment assignment) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        assignment
                .topicPartitions()
                .forEach(each -> TopicIds.find(topics, each.topicId())
                        .ifPresent(topic -> add(topic, each.partitions(), partitions)));
        return partitions;
    }

    private static void add(Topic topic, List<Integer> numbers, Map<String, List<Integer>> partitions) {
        partitions.put(
                topic.name(),
                numbers.stream()
                        .filter(number -> number >= 0 && number < topic.partitions())
                        .distinct()
                        .toList());
    }
}
