package io.mq.system.chaos.workload;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.Message;
import io.mq.proto.PartitionDescription;
import io.mq.proto.PeekRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Incrementally reads a topic from which nothing is deleted. */
public final class TopicReader {

    private static final int PAGE_MESSAGES = 1000;

    private final String topic;
    private final Consumer<Message> sink;

    /** How far each partition has been read. */
    private final Map<Integer, Long> ends = new HashMap<>();

    public TopicReader(String topic, Consumer<Message> sink) {
        this.topic = topic;
        this.sink = sink;
    }

    /** Describes a topic. A missing topic, such as a dead-letter topic before its first use, has no partitions. */
    public static TopicDescription describe(Connection connection, String topic) {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        try {
            return Workload.RETRY
                    .call(() -> connection.blocking().describeTopic(request))
                    .getTopic();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Code.NOT_FOUND) {
                throw e;
            }
            return TopicDescription.getDefaultInstance();
        }
    }

    /** Passes the new messages to the sink, or all messages if {@code isFull} is set. */
    public void read(Connection connection, boolean isFull, Findings findings) {
        Map<Integer, Long> before = Map.copyOf(ends);
        ends.clear();
        for (PartitionDescription log : describe(connection, topic).getPartitionsList()) {
            long from = isFull ? 0 : Math.min(before.getOrDefault(log.getPartition(), 0L), log.getEndOffset());
            read(connection, log, from, findings);
        }
        before.forEach((partition, end) -> findings.lost(
                end - ends.getOrDefault(partition, 0L),
                "%s/%d now ends before offset %d".formatted(topic, partition, end)));
    }

    private void read(Connection connection, PartitionDescription log, long from, Findings findings) {
        long next = from;
        while (next < log.getEndOffset()) {
            PeekRequest request = PeekRequest.newBuilder()
                    .setTopic(topic)
                    .setPartition(log.getPartition())
                    .setFrom(StartPosition.newBuilder().setOffset(next))
                    .setMessagesMax(PAGE_MESSAGES)
                    .build();
            List<Message> page = Workload.RETRY
                    .call(() -> connection.blocking().peek(request))
                    .getMessagesList();
            page.forEach(sink);
            long after = page.isEmpty() ? log.getEndOffset() : page.getLast().getOffset() + 1;
            findings.lost(
                    after - next - page.size(),
                    "%s/%d is missing messages at or after offset %d".formatted(topic, log.getPartition(), next));
            next = after;
        }
        ends.put(log.getPartition(), next);
    }

    public long messages() {
        return ends.values().stream().mapToLong(Long::longValue).sum();
    }
}
