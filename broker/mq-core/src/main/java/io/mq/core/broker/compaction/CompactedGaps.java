package io.mq.core.broker.compaction;

import io.mq.core.broker.shard.Shards;
import io.mq.core.command.log.AcceptGapCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Bounds;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.log.LogGap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reports and accepts the gaps that a recovery or restore has left in compacted topics. Retention may never pass such a
 * gap, so no reader could get the whole topic again.
 *
 * <p>Thread-safe and non-blocking.
 */
public record CompactedGaps(Shards shards) {

    private static final System.Logger LOG = System.getLogger(CompactedGaps.class.getName());

    /** Further reports would not help the operator. */
    private static final int PROBLEMS_MAX = 20;

    /** Returns one problem for each compacted topic with gaps that are not accepted. */
    public List<String> problems() {
        return shards.state().topics().stream()
                .filter(topic -> topic.config().isCompacted())
                .flatMap(topic -> problemOf(topic).stream())
                .limit(PROBLEMS_MAX)
                .toList();
    }

    private Optional<String> problemOf(Topic topic) {
        List<LogGap> gaps = unaccepted(topic);
        return gaps.stream()
                .findFirst()
                .map(first ->
                        "compacted topic '%s' cannot be read from its start, because it has lost %s%s; run 'mq topic accept-gaps %s' to let readers pass, after which older values of the lost keys may reappear"
                                .formatted(
                                        topic.name(),
                                        describe(first),
                                        gaps.size() == 1 ? "" : " (and %d more)".formatted(gaps.size() - 1),
                                        topic.name()));
    }

    private static String describe(LogGap gap) {
        String offsets = gap.end() - gap.start() == 1
                ? "offset " + gap.start()
                : "offsets %d to %d".formatted(gap.start(), gap.end() - 1);
        return offsets + " of partition " + gap.partition().partition();
    }

    private Stream<PartitionId> compactedPartitions(Topic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(topic::partition)
                .filter(id ->
                        shards.of(topic, id.partition()).state().compactions().isOrWasCompacted(id));
    }

    private List<LogGap> unaccepted(Topic topic) {
        return compactedPartitions(topic)
                .flatMap(id -> shards.state().log(id).stream()
                        .flatMap(log -> log.tier().unacceptedGaps().stream())
                        .map(gap -> new LogGap(id, gap.getKey(), gap.getValue())))
                .toList();
    }

    /** Accepts the topic's gaps on all replicas, and returns those that were not accepted before. */
    public CompletableFuture<List<LogGap>> accept(String name, boolean isDryRun) {
        return shards.caughtUp().thenCompose(upToDate -> {
            Topic topic = shards.state().requireTopic(name);
            if (compactedPartitions(topic).findAny().isEmpty()) {
                throw notCompacted();
            }
            List<LogGap> gaps = unaccepted(topic);
            return isDryRun
                    ? CompletableFuture.completedFuture(gaps)
                    : CompletableFuture.allOf(
                                    gaps.stream().map(gap -> accept(topic, gap)).toArray(CompletableFuture[]::new))
                            .thenApply(done -> gaps);
        });
    }

    private CompletableFuture<Void> accept(Topic topic, LogGap gap) {
        return shards.of(topic, gap.partition().partition())
                .journal()
                .submit(new AcceptGapCommand(gap.partition(), gap.start()))
                .thenAccept(isAccepted -> {
                    if (!isAccepted) {
                        throw notCompacted();
                    }
                    LOG.log(
                            System.Logger.Level.INFO,
                            "Readers of topic ''{0}'' now pass the lost {1}",
                            topic.name(),
                            describe(gap));
                });
    }

    private static BrokerException notCompacted() {
        return Bounds.invalid(
                "topic",
                "is not compacted; seek its groups past a gap, or remove the gap and all before it with 'mq topic trim'");
    }
}
