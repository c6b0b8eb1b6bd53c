package io.mq.client;

/**
 * One topic in the result of {@link Admin#listTopics}.
 *
 * @param name the topic's name
 * @param partitions the number of partitions
 * @param messages the number of retained messages in all partitions
 * @param bytes the stored size of all partitions
 */
public record TopicSummary(String name, int partitions, long messages, long bytes) {

    static TopicSummary of(io.mq.proto.TopicSummary proto) {
        return new TopicSummary(proto.getName(), proto.getPartitions(), proto.getMessages(), proto.getBytes());
    }
}
