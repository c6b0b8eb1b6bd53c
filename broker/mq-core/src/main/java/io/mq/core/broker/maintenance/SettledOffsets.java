package io.mq.core.broker.maintenance;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.log.DeleteSettledCommand;
import io.mq.core.command.log.DeleteSettledCommand.Skip;
import io.mq.core.delivery.LagScanner;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.storage.SegmentLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds how far all groups have settled, committed or filtered out the messages of topics with {@code delete_settled}. */
final class SettledOffsets {

    private final Shards shards;
    private final StateView state;
    private final LagScanner scanner;

    SettledOffsets(Shards shards, LagScanner scanner) {
        this.shards = shards;
        this.state = shards.state();
        this.scanner = scanner;
    }

    /** Returns the command that deletes what no group needs. Its start offset may lie before that of the log. */
    DeleteSettledCommand deletion(Topic topic, PartitionId partition, SegmentLog log) {
        List<Skip> skips = new ArrayList<>();
        long settled = lowest(topic, partition, log, committed -> {
            if (!hasFixedFilter(committed.group()) || skips.size() == DeleteSettledCommand.SKIPS_MAX) {
                return committed.offset();
            }
            skips.add(new Skip(committed.group(), committed.offset()));
            return scanner.skip(committed.group(), partition, Math.max(log.start(), committed.offset()));
        });
        skips.removeIf(skip -> skip.committed() >= settled);
        return new DeleteSettledCommand(partition, settled, skips);
    }

    /**
     * Submits a {@link #deletion} unless a filter or a Kafka group's topics have changed, and returns the log's start
     * offset. The state machine checks only the offsets, because the rest may be in other shards.
     */
    CompletableFuture<Long> submit(Shard shard, SegmentLog log, DeleteSettledCommand command) {
        List<Shard> consulted = shards.all().stream()
                .filter(each -> (each.equals(shards.catalog())
                                && !command.skips().isEmpty())
                        || (!each.equals(shard) && each.state().kafkaGroups().epochOf(each.number()) > 0))
                .toList();
        long start = log.start();
        Predicate<Skip> isCurrent =
                skip -> scanner.skip(skip.group(), command.partition(), Math.max(start, skip.committed()))
                        >= command.logStart();
        return shards.caughtUp(consulted)
                .thenCompose(upToDate ->
                        command.skips().stream().allMatch(isCurrent) && !awaitsKafkaGroup(command.partition())
                                ? shard.journal().submit(command)
                                : CompletableFuture.completedFuture(start));
    }

    /** Returns whether messages would be deleted now, or might be once the scanner has examined them. */
    boolean mayDelete(Topic topic, PartitionId partition, SegmentLog log) {
        long start = log.start();
        long settled = lowest(topic, partition, log, committed -> {
            String group = committed.group();
            long next = Math.max(start, committed.offset());
            if (!hasFixedFilter(group)) {
                return next;
            }
            return scanner.hasFound(group, partition, next) ? scanner.skip(group, partition, next) : log.end();
        });
        return settled > start;
    }

    /** Returns whether the group is a log group with a filter that gives the same result on every attempt. */
    private boolean hasFixedFilter(String group) {
        Filter filter = state.filter(group);
        return !state.settings(group).isQueue() && !filter.isAll() && !filter.usesAttempt();
    }

    private long lowest(Topic topic, PartitionId partition, SegmentLog log, Function<GroupOffset, Long> firstNeeded) {
        TopicConfig config = topic.config();
        if (partition.isSide()
                || !config.get(TopicSetting.DELETE_SETTLED).orElse(false)
                || awaitsKafkaGroup(partition)) {
            return 0;
        }
        Set<String> groups = state.groupsOf(topic.id());
        if (config.get(TopicSetting.KEEP_UNSETTLED).orElse(false)
                && groups.stream().noneMatch(group -> state.settings(group).isQueue())) {
            return 0;
        }
        // A group has no offset yet in a partition that was just added, and will read it from the start.
        return groups.stream()
                .mapToLong(
                        group -> state.offset(group, partition).map(firstNeeded).orElse(0L))
                .reduce(log.end(), Math::min);
    }

    /** Returns whether the topic is assigned to a Kafka group that has no offset in the partition yet. */
    private boolean awaitsKafkaGroup(PartitionId partition) {
        return shards.all().stream()
                .flatMap(shard -> shard.state().catalog().find(partition.topicId()).stream())
                .limit(1)
                .flatMap(topic -> shards.all().stream()
                        .flatMap(shard -> shard.state().assignedTopics().groupsOf(topic.name())))
                .anyMatch(group -> state.offset(group, partition).isEmpty());
    }
}
