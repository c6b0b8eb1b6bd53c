package io.mq.core.broker.group;

import io.mq.core.backlog.Backlog;
import io.mq.core.broker.compaction.CompactionConflicts;
import io.mq.core.broker.shard.DryRun;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekCommand.Mode;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.command.group.SeekCommand.Target;
import io.mq.core.command.group.SeekEffect;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.journal.JournalErrors;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves the offsets of consumer groups. Target offsets are resolved on the delivery threads, because a lookup by time
 * reads from disk.
 *
 * <p>Thread-safe and non-blocking.
 */
final class Seeker {

    private final Shards shards;
    private final StateView state;
    private final DeliveryContext context;
    private final InstantSource clock;
    private final GroupSequencer sequencer;
    private final GroupStarter starter;

    Seeker(
            Shards shards,
            DeliveryContext context,
            InstantSource clock,
            GroupSequencer sequencer,
            GroupStarter starter) {
        this.shards = shards;
        this.state = shards.state();
        this.context = context;
        this.clock = clock;
        this.sequencer = sequencer;
        this.starter = starter;
    }

    CompletableFuture<List<Sought>> seek(SeekRequest request) {
        return shards.withTopic(request.topic(), topic -> seek(request, topic));
    }

    private CompletableFuture<List<Sought>> seek(SeekRequest request, Topic topic) {
        if (state.settings(request.group()).isQueue()) {
            CompactionConflicts.requireQueueable(shards, topic);
        }
        List<PartitionId> partitions = partitions(topic, request.partition());
        requireSinglePartitionForOffset(request, partitions.size());
        return shards.caughtUp()
                .thenCompose(done -> request.planned()
                        .map(planned -> CompletableFuture.completedFuture(targetsOf(topic, planned)))
                        .orElseGet(() -> resolve(topic, partitions, request.to())))
                .thenCompose(targets -> seek(request, topic, targets));
    }

    private static List<Target> targetsOf(Topic topic, List<Sought> planned) {
        return planned.stream()
                .map(sought -> new Target(topic.partition(sought.partition()), sought.offset()))
                .toList();
    }

    private CompletableFuture<List<Sought>> seek(SeekRequest request, Topic topic, List<Target> targets) {
        String group = request.group();
        Mode wanted = state.settings(group).isQueue()
                ? Mode.ofQueue(request.to().equals(StartPosition.LATEST), request.skipsUnsettled())
                : Mode.MOVE;
        boolean readsTopic = state.topicsOf(group).stream().anyMatch(read -> read.id() == topic.id());
        List<Sought> preview = targets.stream()
                .map(target -> new Sought(
                        target.partition().partition(),
                        committed(group, target.partition()),
                        target.offset(),
                        wanted == Mode.MOVE || !readsTopic ? SeekEffect.NONE : effect(group, topic, target, wanted)))
                .toList();
        Mode mode = supported(wanted, preview);
        if (request.isDryRun()) {
            return CompletableFuture.completedFuture(preview);
        }
        // The jobs in a partition without an offset would otherwise be passed uncounted.
        return mode != Mode.MOVE && readsTopic && !state.hasOffsetsInAllPartitions(group, topic)
                ? starter.startAddedPartitions(group, topic).thenCompose(done -> submit(group, topic, targets, mode))
                : submit(group, topic, targets, mode);
    }

    private SeekEffect effect(String group, Topic topic, Target target, Mode mode) {
        PartitionId id = target.partition();
        return state.backlog(group, topic, id.partition())
                .orElseGet(() -> Backlog.beginning(
                        new QueueId(group, id), state.requireLog(topic, id).start()))
                .seek()
                .preview(target.offset(), mode);
    }

    /** Until an upgrade has finished, only the older command is available. It must not drop what the new one keeps. */
    private Mode supported(Mode wanted, List<Sought> preview) {
        if (wanted == Mode.MOVE || shards.haveLevel(FeatureLevels.RELEASE_0_7)) {
            return wanted;
        }
        if (preview.stream().allMatch(sought -> sought.effect().isSameAsMove())) {
            return Mode.MOVE;
        }
        throw JournalErrors.tooNew(FeatureLevels.RELEASE_0_7);
    }

    private static List<PartitionId> partitions(Topic topic, OptionalInt wanted) {
        return wanted.isPresent()
                ? List.of(Catalog.require(topic, wanted.getAsInt()))
                : IntStream.range(0, topic.partitions())
                        .mapToObj(topic::partition)
                        .toList();
    }

    private static void requireSinglePartitionForOffset(SeekRequest request, int partitions) {
        if (request.to() instanceof StartPosition.AtOffset && partitions > 1) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "topic '%s' has %d partitions, each with its own offsets; specify a partition, or seek by time"
                            .formatted(request.topic(), partitions),
                    Map.of("field", "partition"));
        }
    }

    private CompletableFuture<List<Target>> resolve(Topic topic, List<PartitionId> partitions, StartPosition to) {
        List<Target> targets = new ArrayList<>();
        Supplier<List<Target>> resolveRest = () -> {
            for (PartitionId partition : partitions.subList(targets.size(), partitions.size())) {
                targets.add(new Target(partition, resolve(state.requireLog(topic, partition), to)));
            }
            return targets;
        };
        return context.downloads()
                .retry(() -> CompletableFuture.supplyAsync(resolveRest, context::execute), targets::size);
    }

    private long resolve(SegmentLog log, StartPosition to) {
        try {
            long offset = to.resolve(log);
            if (to instanceof StartPosition.AtOffset asked && offset != asked.offset()) {
                throw BrokerException.of(
                        Reason.OFFSET_OUT_OF_RANGE,
                        "offset %d is out of range: seek to an offset from %d to %d, which is the partition's next offset"
                                .formatted(asked.offset(), log.start(), log.end()),
                        Map.of("start", Long.toString(log.start()), "end", Long.toString(log.end())));
            }
            return offset;
        } catch (IOException e) {
            throw context.unreadable(e);
        }
    }

    private OptionalLong committed(String group, PartitionId partition) {
        return state.offset(group, partition)
                .map(GroupOffset::offset)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    private CompletableFuture<List<Sought>> submit(String group, Topic topic, List<Target> targets, Mode mode) {
        Instant now = Instant.ofEpochMilli(clock.millis());
        Map<Shard, List<Target>> byShard = targets.stream()
                .collect(Collectors.groupingBy(
                        target -> shards.of(topic, target.partition().partition())));
        if (byShard.size() > 1) {
            DryRun.check(
                    shards,
                    run -> byShard.forEach(
                            (shard, some) -> run.submit(shard, new SeekCommand(group, now, some, mode))));
        }
        return sequencer.change(
                group,
                () -> byShard.entrySet().stream()
                        .map(each -> each.getKey().journal().submit(new SeekCommand(group, now, each.getValue(), mode)))
                        .reduce((one, other) -> one.thenCombine(other, Seeker::joined))
                        .orElseThrow());
    }

    private static List<Sought> joined(List<Sought> some, List<Sought> more) {
        return Stream.concat(some.stream(), more.stream())
                .sorted(Comparator.comparingInt(Sought::partition))
                .toList();
    }
}
