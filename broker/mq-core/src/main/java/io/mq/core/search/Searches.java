package io.mq.core.search;

import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.capacity.Permits;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.error.Attempts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.state.topic.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Searches and tails topics. Each request sees every message that any node acknowledged before the request.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Searches {
    /**
     * The maximum number of running and queued searches. With two search threads, the last search in a full queue
     * completes within 16 s.
     */
    private static final int SEARCHES_MAX = 16;

    /**
     * The maximum number of waiting tail requests. The limit is generous, because the request of a disconnected client
     * keeps waiting until its timeout.
     */
    private static final int TAILS_MAX = 128;

    /** The interval at which a tail polls the log ends. Notifying tails instead would add a cost to every append. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The most downloads for the recent messages of a tail. Each download restarts the scan and delays the tail. */
    private static final int RECENT_DOWNLOADS_MAX = 16;

    private final StateView state;
    private final DeliveryContext context;
    private final Supplier<CompletableFuture<Void>> caughtUp;
    private final Executor searching;
    private final ScheduledExecutorService tailing;
    private final long segmentCacheBytes;
    private final Permits searchPermits;
    private final Permits tailPermits;
    private volatile boolean isDraining;

    /** Creates the search service. The threads of both executors block on the disk and must not be interrupted. */
    public Searches(
            StateView state,
            DeliveryContext context,
            Supplier<CompletableFuture<Void>> caughtUp,
            Executor searching,
            ScheduledExecutorService tailing,
            long segmentCacheBytes,
            Capacities capacities) {
        this.state = state;
        this.context = context;
        this.caughtUp = caughtUp;
        this.searching = searching;
        this.tailing = tailing;
        this.segmentCacheBytes = segmentCacheBytes;
        this.searchPermits = new Permits(
                capacities, new Capacity.Description("searches", "running searches", "retry later"), SEARCHES_MAX);
        this.tailPermits = new Permits(
                capacities,
                new Capacity.Description("tails", "running tails", "close some, or retry later"),
                TAILS_MAX);
    }

    /**
     * Returns the next page of a search. All pages cover only the messages that existed when the first page was
     * requested. A page can be empty although the search is not finished, so continue until a response has no cursor.
     */
    public CompletableFuture<Findings> search(Query query, Window window, Direction direction) {
        CacheUse cache = new CacheUse(segmentCacheBytes);
        List<Range> ranges = new ArrayList<>();
        return run(searchPermits, searching, query, () -> ranges.size() + cache.missedSegments(), topic -> {
            Scan scan = new Scan(state, context, topic, query, cache);
            // A search with an end of the caller's choice is not meant to find the messages that have replaced others.
            long limits = window.until().isPresent() || window.toOffset().isPresent()
                    ? Cursor.UNKNOWN
                    : scan.compactionLimits();
            Cursor rest = scan.advance(
                    query.cursor().isEmpty()
                            ? begin(
                                    topic,
                                    partition -> query.covers(partition) ? window : Window.ALL,
                                    direction,
                                    ranges,
                                    limits)
                            : Cursor.parse(query.cursor(), topic, direction));
            if (scan.scanned() == 0) {
                scan.rethrowMiss();
            }
            return CompletableFuture.completedFuture(new Findings(
                    scan.hits(),
                    scan.scanned(),
                    rest.remaining(),
                    0,
                    rest.remaining() == 0 ? Optional.empty() : Optional.of(rest.text()),
                    scan.missing(),
                    scan.warning()));
        });
    }

    /**
     * Waits for new matching messages and returns them oldest first, like {@code tail -f}. Starts at the query's
     * cursor, or at the current end of the topic if there is no cursor.
     *
     * @param last if the query has no cursor, up to this many of the newest existing matches are returned immediately
     */
    public CompletableFuture<Findings> tail(Query query, int last, Duration wait) {
        if (last > 0 && query.cursor().isEmpty()) {
            // A tail must start even while the store is down. It then reports the tiered messages as unsearched.
            return newest(query.limitedTo(last), RECENT_DOWNLOADS_MAX)
                    .exceptionallyCompose(failure -> Failures.cause(failure) instanceof BrokerException e
                                    && e.reason() == Reason.STORE_UNAVAILABLE
                            ? newest(query.limitedTo(last), 0)
                            : CompletableFuture.failedFuture(failure));
        }
        long deadlineNanos = context.nanoClock().getAsLong() + wait.toNanos();
        CacheUse cache = new CacheUse(segmentCacheBytes);
        return run(tailPermits, tailing, query, cache::missedSegments, topic -> {
            Scan scan = new Scan(state, context, topic, query, cache);
            if (query.cursor().isEmpty()) {
                return follow(topic, scan, everything(topic, scan).beyond(), deadlineNanos);
            }
            return follow(topic, scan, Cursor.parse(query.cursor(), topic, Direction.OLDEST), deadlineNanos)
                    .thenApply(findings -> {
                        if (scan.scanned() == 0) {
                            scan.rethrowMiss();
                        }
                        return findings;
                    });
        });
    }

    /** Returns the next page of matching scheduled messages. A page can be empty and still have a cursor. */
    public CompletableFuture<SchedulePage<ScheduledMessage>> scheduled(
            ScheduleQuery query, int messagesMax, int payloadBytesMax) {
        return scanSchedule(query, scan -> scan.messages(messagesMax, payloadBytesMax));
    }

    /** Like {@link #scheduled}, but returns only the locations of the matches. */
    public CompletableFuture<SchedulePage<Place>> scheduledPlaces(ScheduleQuery query) {
        return scanSchedule(query, ScheduleScan::places);
    }

    private <T> CompletableFuture<T> scanSchedule(ScheduleQuery query, Function<ScheduleScan, T> step) {
        Supplier<T> scan =
                () -> step.apply(new ScheduleScan(state, context, topicOf(query.topic(), query.partition()), query));
        // Retry, because a delay index can refer to a record shortly before that record is readable.
        return admit(
                searchPermits,
                query.topic(),
                searching,
                () -> Attempts.of(
                        () -> CompletableFuture.supplyAsync(scan, searching),
                        failure -> failure instanceof BrokerException e && e.reason() == Reason.NOT_LEADER,
                        Failures::cause));
    }

    /** Rejects new requests, and makes the tail requests that are waiting for messages return early. */
    public void drain() {
        isDraining = true;
    }

    /** Runs a request. It holds no permit during a download, so that a slow store does not lock out other requests. */
    private CompletableFuture<Findings> run(
            Permits permits,
            Executor executor,
            Query query,
            IntSupplier progress,
            Function<Topic, CompletableFuture<Findings>> work) {
        return context.downloads()
                .retry(
                        () -> admit(
                                permits,
                                query.topic(),
                                executor,
                                () -> work.apply(topicOf(query.topic(), query.partition()))),
                        progress);
    }

    private <T> CompletableFuture<T> admit(
            Permits permits, String topic, Executor executor, Supplier<CompletableFuture<T>> work) {
        requireServing();
        CompletableFuture<Void> upToDate = caughtUp.get();
        // The name has not been validated yet.
        Holder holder = Holder.topic(state.topic(topic).map(Topic::name).orElse("?"), 1);
        permits.acquire(holder);
        return upToDate.thenComposeAsync(done -> work.get(), executor)
                .whenComplete((findings, failure) -> permits.release(holder));
    }

    private void requireServing() {
        if (isDraining) {
            throw BrokerException.shuttingDown("continue with the cursor on another node or after the restart");
        }
    }

    private Topic topicOf(String name, Optional<Integer> partition) {
        requireServing();
        Topic topic = state.requireTopic(name);
        partition.ifPresent(number -> Catalog.require(topic, number));
        return topic;
    }

    private Cursor everything(Topic topic, Scan scan) {
        return begin(topic, partition -> Window.ALL, Direction.NEWEST, new ArrayList<>(), scan.compactionLimits());
    }

    /** @param ranges the ranges that were found before a cache miss; this method adds the rest */
    private Cursor begin(
            Topic topic, IntFunction<Window> windows, Direction direction, List<Range> ranges, long compactionLimits) {
        try {
            for (int partition = ranges.size(); partition < topic.partitions(); partition++) {
                ranges.add(windows.apply(partition).in(state.requireLog(topic, topic.partition(partition))));
            }
        } catch (IOException e) {
            throw context.unreadable(e);
        }
        return new Cursor(topic.id(), direction, ranges, compactionLimits);
    }

    private CompletableFuture<Findings> newest(Query query, int downloadsMax) {
        CacheUse cache = new CacheUse(segmentCacheBytes);
        return run(
                searchPermits,
                searching,
                query,
                () -> 0,
                topic -> CompletableFuture.completedFuture(newest(topic, query, cache, downloadsMax)));
    }

    private Findings newest(Topic topic, Query query, CacheUse cache, int downloadsMax) {
        Scan scan = new Scan(state, context, topic, query, cache);
        Cursor stored = everything(topic, scan);
        boolean mayWait = !cache.isThrashing() && cache.missedSegments() < downloadsMax;
        Cursor older = scan.advance(stored);
        if (mayWait) {
            scan.rethrowMiss();
        }
        List<Findings.Hit> hits = scan.hits().reversed();
        long unsearched = hits.size() < query.messagesMax() ? older.remaining() : 0;
        return new Findings(
                hits,
                scan.scanned(),
                0,
                unsearched,
                Optional.of(stored.beyond().text()),
                scan.missing(),
                scan.warning());
    }

    private CompletableFuture<Findings> follow(Topic topic, Scan scan, Cursor from, long deadlineNanos) {
        Cursor rest = scan.advance(toEnds(state.topic(topic.id()).orElse(topic), from));
        if (!scan.hits().isEmpty()
                || scan.isOverBudget()
                || isDraining
                || context.nanoClock().getAsLong() - deadlineNanos >= 0) {
            return CompletableFuture.completedFuture(new Findings(
                    scan.hits(),
                    scan.scanned(),
                    rest.remaining(),
                    0,
                    Optional.of(rest.text()),
                    scan.missing(),
                    scan.warning()));
        }
        CompletableFuture<Void> pause = new CompletableFuture<>();
        var _ = tailing.schedule(() -> pause.complete(null), POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return pause.thenCompose(over -> follow(topic, scan, rest, deadlineNanos));
    }

    /** Extends the cursor to the current end of each partition. A newly added partition is read from its start. */
    private Cursor toEnds(Topic topic, Cursor cursor) {
        List<Range> ranges = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            long from = partition < cursor.ranges().size()
                    ? cursor.ranges().get(partition).from()
                    : 0;
            ranges.add(new Range(
                    from, state.requireLog(topic, topic.partition(partition)).end()));
        }
        return new Cursor(topic.id(), Direction.OLDEST, ranges);
    }
}
