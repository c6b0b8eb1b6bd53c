package io.mq.core.broker;

import io.mq.core.delivery.MemberDescription;
import io.mq.core.message.GroupRecord;
import io.mq.core.message.GroupSettings;
import io.mq.core.overview.GroupProblems;
import io.mq.core.queue.QueueFigures;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A consumer group: who is in it and how far it has come.
 *
 * @param partitions of all topics in which it has members or committed offsets
 * @param problems what keeps it from going on, and what helps, for people; empty as a rule
 * @param createdAt when its first member came; empty for a group that has nothing but offsets
 * @param queues of a queue group, one for each of its topics
 */
public record GroupDescription(
        String group,
        List<MemberDescription> members,
        List<GroupPartition> partitions,
        List<String> problems,
        GroupSettings settings,
        Optional<Instant> createdAt,
        List<QueueFigures> queues) {

    public GroupRecord.Kind kind() {
        return settings.kind();
    }

    /**
     * A group's progress in one partition.
     *
     * @param committed the next offset that the group will read; empty where nothing is committed
     * @param end the offset that the next message gets
     * @param lag kept messages that the group has not committed
     * @param owner the consumer that reads it now
     * @param position the next offset that the owner will be sent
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

    /** Uncommitted messages in all partitions. */
    public long lag() {
        return partitions.stream().mapToLong(GroupPartition::lag).sum();
    }

    /** What somebody may see of it. */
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
                queues.stream().filter(each -> seesTopic.test(each.topic())).toList());
    }

    public List<String> topics() {
        return partitions.stream().map(GroupPartition::topic).distinct().toList();
    }
}
