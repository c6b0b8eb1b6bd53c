package io.mq.client;

import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.Times;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.GroupMember;
import io.mq.proto.GroupPartition;
import io.mq.proto.GroupPause;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a consumer group, as returned by {@link Admin#describeGroup}.
 *
 * @param name the group's name
 * @param members the connected members
 * @param partitions the group's progress in each partition
 * @param lag the number of uncommitted messages in all partitions
 * @param settings the group's settings
 * @param queues for a queue group, the statistics for each of its topics
 * @param problems human-readable descriptions of anything that stalls the group, such as a tripped circuit breaker,
 *     with remedies
 * @param pause present while the group is paused
 */
public record GroupInfo(
        String name,
        List<Member> members,
        List<Progress> partitions,
        long lag,
        GroupSettings settings,
        List<QueueFigures> queues,
        List<String> problems,
        Optional<Pause> pause) {

    /** Creates the description of a group that is not paused. */
    public GroupInfo(
            String name,
            List<Member> members,
            List<Progress> partitions,
            long lag,
            GroupSettings settings,
            List<QueueFigures> queues,
            List<String> problems) {
        this(name, members, partitions, lag, settings, queues, problems, Optional.empty());
    }

    /** Creates a description with no settings, queue statistics or problems. */
    public GroupInfo(String name, List<Member> members, List<Progress> partitions, long lag) {
        this(name, members, partitions, lag, GroupSettings.NONE, List.of(), List.of());
    }

    /**
     * A member of the group, with its assigned partitions in one topic.
     *
     * @param client the address from which the member is connected
     */
    public record Member(String consumerId, String client, String topic, Instant joinedAt, List<Integer> partitions) {

        private static Member of(GroupMember proto) {
            return new Member(
                    proto.getConsumerId(),
                    proto.getClient(),
                    proto.getTopic(),
                    Times.of(proto.getJoinedAt()),
                    List.copyOf(proto.getPartitionsList()));
        }
    }

    /**
     * The group's progress in one partition.
     *
     * @param committed the next offset that the group will read; empty if nothing has been committed
     * @param metadata the text that was stored with the commit
     * @param endOffset the offset that the next published message will get
     * @param lag the number of retained messages that the group has not committed
     * @param consumerId the member that currently reads the partition, if any
     */
    public record Progress(
            TopicPartition partition,
            OptionalLong committed,
            String metadata,
            long endOffset,
            long lag,
            Optional<String> consumerId) {

        static Progress of(GroupPartition proto) {
            return new Progress(
                    new TopicPartition(proto.getTopic(), proto.getPartition()),
                    proto.hasCommittedOffset() ? OptionalLong.of(proto.getCommittedOffset()) : OptionalLong.empty(),
                    proto.getMetadata(),
                    proto.getEndOffset(),
                    proto.getLag(),
                    proto.getConsumerId().isEmpty() ? Optional.empty() : Optional.of(proto.getConsumerId()));
        }
    }

    /**
     * A period in which the group gets no messages.
     *
     * @param until empty if the pause lasts until {@link Admin#resumeGroup}
     */
    public record Pause(Instant since, Optional<Instant> until) {
        static Pause of(GroupPause proto) {
            return new Pause(Times.of(proto.getSince()), Fields.optional(proto.hasUntil(), Times.of(proto.getUntil())));
        }
    }

    static GroupInfo of(DescribeConsumerGroupResponse proto) {
        return new GroupInfo(
                proto.getConsumerGroup(),
                proto.getMembersList().stream().map(Member::of).toList(),
                proto.getPartitionsList().stream().map(Progress::of).toList(),
                proto.getLag(),
                new GroupSettings(proto.getSettings()),
                proto.getQueuesList().stream().map(QueueFigures::of).toList(),
                List.copyOf(proto.getProblemsList()),
                Fields.optional(proto.hasPause(), Pause.of(proto.getPause())));
    }
}
