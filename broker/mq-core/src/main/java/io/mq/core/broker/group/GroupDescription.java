package io.mq.core.broker.group;

import io.mq.core.delivery.MemberDescription;
import io.mq.core.message.group.GroupPause;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.overview.GroupProblems;
import io.mq.core.overview.Stall;
import io.mq.core.queue.admin.QueueStatistics;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The members, settings and progress of a consumer group.
 *
 * @param partitions the partitions of all topics in which the group has members or committed offsets
 * @param problems messages that explain why the group is stuck and how to fix it; normally empty
 * @param createdAt when the first member joined; empty for a group that has only offsets
 * @param queues for a queue group, the statistics for each of its topics
 * @param stalls the topics in which the group makes no progress; known only to its coordinator
 * @param kafkaId the id under which Kafka clients see the group; usually its name
 */
public record GroupDescription(
        String group,
        List<MemberDescription> members,
        List<GroupPartition> partitions,
        List<String> problems,
        GroupSettings settings,
        Optional<Instant> createdAt,
        List<QueueStatistics> queues,
        List<Stall> stalls,
        String kafkaId) {

    GroupDescription withStalls(List<Stall> found) {
        return new GroupDescription(group, members, partitions, problems, settings, createdAt, queues, found, kafkaId);
    }

    /** Returns the number of consumers. A consumer of several topics has several entries in {@link #members}. */
    public int memberCount() {
        return (int)
                members.stream().map(MemberDescription::consumerId).distinct().count();
    }

    Set<String> topicsWithMembers() {
        return members.stream().map(MemberDescription::topic).collect(Collectors.toSet());
    }

    /** Returns the pause that was in effect when the group was described. */
    public Optional<GroupPause> pause() {
        return settings.limits().pause();
    }

    public GroupRecord.Kind kind() {
        return settings.kind();
    }

    /**
     * A group's progress in one partition.
     *
     * @param committed the next offset that the group will read; empty if nothing is committed
     * @param end the offset that the partition's next message will get
     * @param lag the number of retained messages that the group has not committed, from the first one that it would
     *     receive
     * @param owner the consumer to which the partition is currently assigned
     * @param position the next offset to be delivered to the owner
     */
    public record GroupPartition(
            String topic,
            int partition,
            OptionalLong committed,
            String metadata,
            Optional<Instant> committedAt,
            long end,
            long lag,
            Optional<String> owner,
            OptionalLong position) {}

    /** Returns the number of uncommitted messages in all partitions. */
    public long lag() {
        return partitions.stream().mapToLong(GroupPartition::lag).sum();
    }

    /** Returns a copy that contains only the topics that the caller is allowed to see. */
    public GroupDescription restrictedTo(Predicate<String> seesTopic) {
        return new GroupDescription(
                group,
                members.stream().filter(each -> seesTopic.test(each.topic())).toList(),
                partitions.stream().filter(each -> seesTopic.test(each.topic())).toList(),
                topics().stream().allMatch(seesTopic)
                        ? problems
                        : GroupProblems.about(
                                topics().stream().filter(seesTopic).toList(), problems),
                settings,
                createdAt,
                queues.stream().filter(each -> seesTopic.test(each.topic())).toList(),
                stalls.stream().filter(each -> seesTopic.test(each.topic())).toList(),
                kafkaId);
    }

    public GroupDescription withMembers(UnaryOperator<MemberDescription> change) {
        return new GroupDescription(
                group,
                members.stream().map(change).toList(),
                partitions,
                problems,
                settings,
                createdAt,
                queues,
                stalls,
                kafkaId);
    }

    public List<String> topics() {
        return partitions.stream().map(GroupPartition::topic).distinct().toList();
    }
}
