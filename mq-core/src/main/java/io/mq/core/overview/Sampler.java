package io.mq.core.overview;

import io.mq.core.error.BrokerException;
import io.mq.core.overview.Gauges.GroupReading;
import io.mq.core.overview.Gauges.PartitionReading;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Samples the broker's statistics once per {@link Timeline} step, and on demand between steps.
 *
 * <p>Thread-safe and non-blocking. All mutable state is confined to the executor's single thread.
 */
public final class Sampler {
    /**
     * The minimum period over which rates are averaged. It is slightly shorter than the console's 2 s polling interval.
     */
    private static final Duration BEAT = Duration.ofMillis(1500);

    /** The minimum averaging period in a cluster. It is longer because each update queries the other nodes. */
    private static final Duration CLUSTER_BEAT = Duration.ofSeconds(5);

    /**
     * A sample that covers at most this many partitions, counted over all topics and groups, is not cached. Taking such
     * a small sample costs no more than handling the request.
     */
    private static final int ALWAYS_FRESH_MAX = 500;

    /**
     * A large sample is cached for this duration multiplied by its number of partitions. That is several hundred times
     * as long as it takes to collect the sample.
     */
    private static final Duration REUSE_PER_PARTITION = Duration.ofMillis(2);

    private static final Duration REUSE_MAX = Duration.ofSeconds(10);

    private final Gauges gauges;
    private final Executor executor;
    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Timeline timeline;

    private Counts atBeat;
    private Counts atStep;

    /**
     * The counts at the second most recent timeline step. Trends are computed against these counts, so a trend covers
     * between one and two steps.
     */
    private Counts atStepBefore;

    private Counts.Rates rates = Counts.Rates.NONE;

    /** The latest cluster data. Null before the first sample, as is {@link #last}. */
    private Gauges.Gathered gathered;

    private Taken last;

    private record Taken(Sample sample, Counts counts, Set<String> groupNames, long goodUntilNanos) {}

    /** @param executor a single-threaded executor whose thread is never interrupted */
    public Sampler(String nodeId, Gauges gauges, Executor executor, InstantSource clock, LongSupplier nanoClock) {
        this.gauges = gauges;
        this.executor = executor;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.timeline = new Timeline(Instant.ofEpochMilli(clock.millis()));
        this.atBeat = new Counts(nanoClock.getAsLong(), Map.of(nodeId, Map.of()), new PartitionCounts(List.of()));
        this.atStep = atBeat;
        this.atStepBefore = atBeat;
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Returns a sample that includes all current groups. With many partitions, its values may be up to 10 s old. */
    public CompletableFuture<Sample> current() {
        long askedNanos = nanoClock.getAsLong();
        try {
            return CompletableFuture.supplyAsync(() -> sampleFor(askedNanos), executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    BrokerException.shuttingDown("retry on another node or after the restart"));
        }
    }

    private Sample sampleFor(long askedNanos) {
        if (last == null
                || askedNanos - last.goodUntilNanos >= 0
                || gauges.topicCount() != last.sample.topics().size()
                || !gauges.groupNames().equals(last.groupNames)) {
            take(last == null);
        }
        return last.sample;
    }

    /**
     * Takes a sample and adds it to the timeline. Must be called on the executor's thread, once per
     * {@link Timeline#STEP}.
     */
    public void step() {
        take(true);
        timeline.add(last.sample, last.counts.since(atStep));
        atStepBefore = atStep;
        atStep = last.counts;
    }

    private void take(boolean mustGather) {
        Duration beat = gathered != null && gathered.nodes().size() > 1 ? CLUSTER_BEAT : BEAT;
        long nanos = nanoClock.getAsLong();
        boolean isBeat = nanos - atBeat.nanos() >= beat.toNanos();
        Gauges.Self self = gauges.self();
        Map<String, Map<Integer, Traffic>> traffic = new HashMap<>(Map.of(self.nodeId(), gauges.traffic()));
        if (isBeat || mustGather) {
            gathered = gauges.gather();
        }
        gathered.reports().forEach((node, report) -> traffic.put(node, report.traffic()));
        Set<String> names = gauges.groupNames();
        List<GroupReading> groups = gauges.groups(names);
        Counts counts = new Counts(nanos, traffic, new PartitionCounts(groups));
        if (isBeat) {
            rates = counts.since(atBeat);
            atBeat = counts;
        }
        Sample sample = new Sample(
                Instant.ofEpochMilli(clock.millis()),
                self,
                gauges.topics(),
                rates.topics(),
                groups.stream().map(this::sampleOf).toList(),
                gathered.nodes(),
                gathered.shards());
        last = new Taken(sample, counts, names, nanos + reuseNanos(sample));
    }

    private static long reuseNanos(Sample sample) {
        long partitions = sample.groups().stream()
                        .mapToLong(group -> group.partitions().size())
                        .sum()
                + sample.topics().stream()
                        .mapToLong(each -> each.topic().partitions())
                        .sum();
        return partitions <= ALWAYS_FRESH_MAX
                ? 0
                : Math.min(REUSE_MAX.toNanos(), partitions * REUSE_PER_PARTITION.toNanos());
    }

    private GroupSample sampleOf(GroupReading group) {
        NodeReport.Presence presence = group.presence();
        for (NodeReport report : gathered.reports().values()) {
            presence = report.groups().getOrDefault(group.name(), presence);
        }
        List<GroupSample.Partition> partitions =
                new ArrayList<>(group.partitions().size());
        for (PartitionReading now : group.partitions()) {
            Counts.Key key = Counts.Key.of(group, now);
            PartitionReading before = atStepBefore
                    .partitions()
                    .find(group.name(), now)
                    .or(() -> atStep.partitions().find(group.name(), now))
                    .orElse(now);
            partitions.add(
                    new GroupSample.Partition(now, before, rates.consumed().getOrDefault(key, 0.0)));
        }
        return new GroupSample(group.name(), group.kind(), presence, partitions, group.queues());
    }
}
