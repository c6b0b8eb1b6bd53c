package io.mq.core.queue.maintenance;

import io.mq.core.backlog.Loss;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a purge removed, or would remove. The figures are taken just before the purge.
 *
 * @param bytes the size of the segments that are freed, whether local or tiered
 * @param groups the groups that lose messages, with the largest loss first
 * @param hiddenGroups the number of further groups that lose messages, but that the caller may not see
 * @param scheduled the number of scheduled messages in the partitions, which a purge keeps
 * @param plan limits a later purge to the messages that this result covers
 */
public record Purged(
        long bytes, List<Partition> partitions, List<Group> groups, int hiddenGroups, long scheduled, String plan) {

    /**
     * @param before the first offset that is kept
     * @param messages the number of messages removed from the topic, or from the purged group
     * @param remaining the number of messages that the partition has from {@code before} on
     */
    public record Partition(Topic topic, PartitionId id, long before, long messages, long remaining) {}

    public record Group(String name, Loss loss) {}

    public long messages() {
        return partitions.stream().mapToLong(Partition::messages).sum();
    }

    public Purged restrictedTo(Predicate<String> isGroupVisible) {
        List<Group> visible =
                groups.stream().filter(group -> isGroupVisible.test(group.name)).toList();
        return new Purged(bytes, partitions, visible, hiddenGroups + groups.size() - visible.size(), scheduled, plan);
    }
}
