package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shards;
import io.mq.core.delivery.LagScanner;
import io.mq.core.overview.Stall;
import io.mq.core.queue.lease.Dispatchers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds groups that have consumers and waiting messages, but make no progress. It compares successive descriptions of a
 * group, so it costs nothing per message. The sampler describes every group twice a minute, even if no client asks.
 *
 * <p>Only a group's coordinator watches it, and counts only the time for which it has watched. The age of a backlog, a
 * restart and a failover therefore cause no stall.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class StallDetector {
    /** Limits how often a group is observed, however often clients describe it. */
    private static final int OBSERVATIONS_PER_THRESHOLD = 6;

    private final Shards shards;
    private final Dispatchers dispatchers;
    private final LagScanner scanner;
    private final Duration threshold;
    private final InstantSource clock;
    private final LongSupplier nanoClock;

    /** The groups that this node coordinates and that have lag. */
    private final Map<String, Watched> groups = new ConcurrentHashMap<>();

    /** A time on both clocks. Durations use the monotonic one, so that setting the wall clock causes no stall. */
    record Moment(long nanos, Instant time) {
        boolean isAtLeastAfter(Duration span, Moment earlier) {
            return nanos - earlier.nanos >= span.toNanos();
        }
    }

    /** The progress of one group over time. Only {@link #joined} is thread-safe. */
    interface Progress {
        void observe(GroupDescription group, Moment now);

        /** Records that a member has joined, because it may be gone before the next observation. */
        default void joined(String topic, Moment now) {}

        /** Returns the stalls that the observations show and that have not ended since. */
        Stream<Stall> stalls(GroupDescription group, Moment now);
    }

    public StallDetector(
            Shards shards,
            Dispatchers dispatchers,
            LagScanner scanner,
            Duration threshold,
            InstantSource clock,
            LongSupplier nanoClock) {
        this.shards = shards;
        this.dispatchers = dispatchers;
        this.scanner = scanner;
        this.threshold = threshold;
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /** Records the group's progress, and returns at most one stall per topic. */
    List<Stall> check(GroupDescription group) {
        if (group.lag() == 0
                || group.pause().isPresent()
                || !shards.coordinatorShard(group.group()).leadership().isLeading()) {
            forget(group.group());
            return List.of();
        }
        boolean isQueue = group.settings().isQueue();
        return groups.compute(
                        group.group(),
                        (name, known) -> known != null && known.isQueue == isQueue ? known : new Watched(isQueue))
                .check(group);
    }

    void joined(String group, String topic) {
        Watched watched = groups.get(group);
        if (watched != null) {
            watched.joined(topic);
        }
    }

    private Moment now() {
        return new Moment(nanoClock.getAsLong(), Instant.ofEpochMilli(clock.millis()));
    }

    void forget(String group) {
        groups.remove(group);
    }

    void retain(Set<String> existing) {
        groups.keySet().retainAll(existing);
    }

    private final class Watched {
        private final boolean isQueue;
        private final Progress progress;

        /** Null until the first observation. */
        private Moment observed;

        Watched(boolean isQueue) {
            this.isQueue = isQueue;
            this.progress = isQueue
                    ? new QueueProgress(shards.state(), dispatchers, threshold)
                    : new LogProgress(shards, scanner, threshold);
        }

        // Takes no lock, so that a join never waits for an observation.
        void joined(String topic) {
            progress.joined(topic, now());
        }

        synchronized List<Stall> check(GroupDescription group) {
            Moment now = now();
            if (observed == null || now.isAtLeastAfter(threshold.dividedBy(OBSERVATIONS_PER_THRESHOLD), observed)) {
                progress.observe(group, now);
                observed = now;
            }
            Map<String, Stall> byTopic = new TreeMap<>();
            progress.stalls(group, now).forEach(stall -> byTopic.merge(stall.topic(), stall, Stall::plus));
            return List.copyOf(byTopic.values());
        }
    }
}
