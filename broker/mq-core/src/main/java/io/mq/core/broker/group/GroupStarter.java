package io.mq.core.broker.group;

import io.mq.core.broker.shard.DryRun;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.FirstOffsets;
import io.mq.core.delivery.GroupStarts;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.Attempts;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.group.GroupOffset;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stores a group's initial offsets in the shards that hold the partitions.
 *
 * <p>Thread-safe and non-blocking. Disk reads run on the delivery threads.
 */
public final class GroupStarter implements GroupStarts {

    private static final Logger LOG = System.getLogger(GroupStarter.class.getName());

    /** Bounds the commands that {@link #startLogGroups} has in flight. */
    private static final int OFFSETS_AT_ONCE = 1000;

    private final Shards shards;
    private final DeliveryContext context;
    private final GroupSequencer sequencer;

    public GroupStarter(Shards shards, DeliveryContext context, GroupSequencer sequencer) {
        this.shards = shards;
        this.context = context;
        this.sequencer = sequencer;
    }

    @Override
    public CompletableFuture<Void> begin(
            String group, Topic topic, StartPosition start, Consumer<Collection<Integer>> onStored) {
        FirstOffsets offsets = new FirstOffsets(shards.state(), group, topic, start);
        // Call the sequencer on another thread to avoid a deadlock. The sequencer may block until a concurrent offset
        // commit has been submitted, and that commit may need a lock that the current thread holds.
        Supplier<CompletableFuture<Void>> attempt = () -> CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                        ignored -> sequencer.change(group, () -> begin(group, topic, offsets, onStored)),
                        context::execute);
        // Wait for downloads outside the sequencer, where they do not delay the group's commits in other topics.
        return context.downloads().retry(attempt, offsets::resolvedCount);
    }

    private CompletableFuture<Void> begin(
            String group, Topic topic, FirstOffsets offsets, Consumer<Collection<Integer>> onStored) {
        Set<PartitionId> missing = offsets.missing();
        onStored.accept(partitionsExcept(topic, missing));
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        // Catch up with the shards before choosing initial offsets. Another node may already have stored offsets for
        // this group, and the local replicas may not have them yet.
        return shards.caughtUp(byShard(topic, missing).keySet())
                .thenApplyAsync(done -> find(offsets), context::execute)
                .thenCompose(found -> {
                    onStored.accept(partitionsExcept(topic, found.keySet()));
                    // With only some of its offsets, a group would read the other partitions from their start.
                    DryRun.check(shards, run -> run.begin(group, topic));
                    return store(group, topic, found, onStored);
                });
    }

    /**
     * Stores a queue group's initial offsets for partitions that were added to the topic. Does nothing if the group has
     * been deleted in the meantime.
     */
    public CompletableFuture<Void> startAddedPartitions(String group, Topic topic) {
        // Offsets are also missing while another node deletes a subscription. That deletion removes the settings first,
        // but this node's replica of the catalog may be behind.
        return shards.caughtUp(List.of(shards.catalog()))
                .thenComposeAsync(upToDate -> startIfStillQueue(group, topic), context::execute);
    }

    private CompletableFuture<Void> startIfStillQueue(String group, Topic topic) {
        FirstOffsets offsets = new FirstOffsets(shards.state(), group, topic, StartPosition.EARLIEST);
        return sequencer.change(
                group,
                () -> offsets.missing().size() == topic.partitions()
                                || !shards.state().settings(group).isQueue()
                        ? CompletableFuture.completedFuture(null)
                        : begin(group, topic, offsets, stored -> {}));
    }

    /**
     * Stores offset 0 in a topic's added partitions for each of its log groups. A Kafka consumer would otherwise start
     * there at {@code auto.offset.reset}, and skip what was published before its next rebalance. Never fails, because
     * the partitions exist already.
     */
    public CompletableFuture<Void> startLogGroups(Topic topic, int firstAdded) {
        Map<PartitionId, Long> offsets = IntStream.range(firstAdded, topic.partitions())
                .boxed()
                .collect(Collectors.toMap(topic::partition, partition -> 0L));
        List<String> groups = offsets.isEmpty()
                ? List.of()
                : shards.state().groupsOf(topic.id()).stream()
                        .filter(group -> readsAsLog(group, topic))
                        .toList();
        // The sequencer may block, so it must not be called on the journal's thread.
        Function<String, CompletableFuture<Void>> start = group -> CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                        ignored -> sequencer.change(
                                group,
                                () -> readsAsLog(group, topic)
                                        ? store(group, topic, offsets, stored -> {})
                                        : CompletableFuture.<Void>completedFuture(null)),
                        context::execute);
        return Chunks.inTurn(
                        groups,
                        Math.max(1, OFFSETS_AT_ONCE / Math.max(1, offsets.size())),
                        some -> CompletableFuture.allOf(some.stream().map(start).toArray(CompletableFuture[]::new)))
                .exceptionally(failure -> {
                    LOG.log(
                            Level.WARNING,
                            "Kafka consumers may start at auto.offset.reset in the added partitions of topic '%s'"
                                    .formatted(topic.name()),
                            failure);
                    return null;
                });
    }

    private boolean readsAsLog(String group, Topic topic) {
        return !shards.state().settings(group).isQueue() && shards.state().reads(group, topic.id());
    }

    /** Returns the numbers of the topic's partitions that are not in the given set. */
    private static List<Integer> partitionsExcept(Topic topic, Set<PartitionId> partitions) {
        return IntStream.range(0, topic.partitions())
                .filter(partition -> !partitions.contains(topic.partition(partition)))
                .boxed()
                .toList();
    }

    private Map<Shard, List<PartitionId>> byShard(Topic topic, Set<PartitionId> partitions) {
        return partitions.stream().collect(Collectors.groupingBy(partition -> shards.of(topic, partition.partition())));
    }

    private Map<PartitionId, Long> find(FirstOffsets offsets) {
        try {
            return offsets.find();
        } catch (IOException e) {
            throw context.unreadable(e);
        }
    }

    private CompletableFuture<Void> store(
            String group, Topic topic, Map<PartitionId, Long> offsets, Consumer<Collection<Integer>> onStored) {
        return CompletableFuture.allOf(byShard(topic, offsets.keySet()).entrySet().stream()
                .map(each -> store(each.getKey(), group, each.getValue(), offsets)
                        .thenRun(() -> onStored.accept(each.getValue().stream()
                                .map(PartitionId::partition)
                                .toList())))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> store(
            Shard shard, String group, List<PartitionId> partitions, Map<PartitionId, Long> offsets) {
        return Attempts.of(
                () -> CompletableFuture.allOf(partitions.stream()
                        .map(partition -> shard.journal()
                                .submit(new CommitOffsetCommand(
                                        group, partition, offsets.get(partition), "", GroupOffset.NEVER)))
                        .toArray(CompletableFuture[]::new)),
                failure -> Failures.hasReason(failure, Reason.OUTCOME_UNKNOWN));
    }
}
