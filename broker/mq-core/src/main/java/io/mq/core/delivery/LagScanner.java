package io.mq.core.delivery;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.error.BrokerException;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.segment.LogSlice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Finds the first message after a log group's committed offset that the group would receive. Consumers commit only what
 * they receive, so the filtered and expired messages before that one would otherwise count as lag forever.
 * {@code delete_settled} deletes these messages, so a gap must never include a message that could not be examined.
 *
 * <p>Each node scans its own replica, so the result does not depend on the client, or on whether it is still connected.
 * The scanner follows all groups that have a filter, and other groups on {@linkplain #watch request}.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LagScanner {
    private static final Logger LOG = System.getLogger(LagScanner.class.getName());

    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Limits the periodic scans to a tenth of one thread. */
    private static final Duration STEP_MAX = INTERVAL.dividedBy(10);

    /** A waiting message is examined again after this time, because it may have expired. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(30);

    /** Small, because most scans end within a few messages. */
    private static final int READ_BYTES = 32 << 10;

    private final StateView state;
    private final DeliveryContext context;
    private final Executor executor;
    private final Map<GroupOffset.Key, Gap> gaps = new ConcurrentHashMap<>();

    /** The partitions that the current round has yet to scan. Changed only by the running step. */
    private final Deque<GroupOffset.Key> turns = new ArrayDeque<>();

    /** Whether a gap was added or left unfinished since the last round began. */
    private volatile boolean hasPendingGaps = true;

    /** The state's version when the last round began. */
    private volatile long scannedVersion;

    /** When the last step ended. */
    private volatile long scannedNanos;

    /** Guarded by {@code this}. */
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /**
     * A range of offsets in which a group receives nothing.
     *
     * @param ttlMillis the TTL of the topic during the scan
     * @param isClosed whether the group would receive the message at {@code toExclusive}
     */
    private record Gap(
            Filter filter, long ttlMillis, long from, long toExclusive, boolean isClosed, long checkedNanos) {}

    /** @param executor its threads block on the disk and must not be interrupted */
    public LagScanner(StateView state, DeliveryContext context, Executor executor) {
        this.state = state;
        this.context = context;
        this.executor = executor;
    }

    /** Returns the first offset, from {@code next} on, that the group is not known to skip. */
    public long skip(String group, PartitionId partition, long next) {
        return find(new GroupOffset.Key(group, partition), next)
                .map(Gap::toExclusive)
                .orElse(next);
    }

    /** Returns whether a scan has found a message for the group, from {@code next} on. */
    public boolean hasFound(String group, PartitionId partition, long next) {
        return find(new GroupOffset.Key(group, partition), next)
                .filter(Gap::isClosed)
                .isPresent();
    }

    /** Scans a partition from {@code next} on even if the group has no filter, until the group moves on. */
    public void watch(String group, PartitionId partition, long next) {
        if (gaps.putIfAbsent(new GroupOffset.Key(group, partition), emptyGap(group, partition, next)) == null) {
            hasPendingGaps = true;
        }
    }

    private Gap emptyGap(String group, PartitionId partition, long offset) {
        return new Gap(state.filter(group), ttlMillis(partition), offset, offset, false, 0);
    }

    private long ttlMillis(PartitionId partition) {
        return state.topic(partition.topicId())
                .map(topic -> Expiry.of(topic, 0))
                .orElse(Expiry.NEVER);
    }

    private Optional<Gap> find(GroupOffset.Key key, long next) {
        return Optional.ofNullable(gaps.get(key))
                .filter(gap -> gap.from <= next && next <= gap.toExclusive)
                .filter(gap ->
                        gap.filter.equals(state.filter(key.group())) && gap.ttlMillis == ttlMillis(key.partition()));
    }

    /** Starts a step of limited duration unless one is running, and returns its completion. */
    public synchronized CompletableFuture<Void> advance() {
        if (running.isDone()
                && isDue()
                && (!gaps.isEmpty() || !state.filteredLogGroups().isEmpty())) {
            try {
                running = CompletableFuture.runAsync(this::step, executor);
            } catch (RejectedExecutionException e) {
                LOG.log(Level.DEBUG, "The node is stopping", e);
            }
        }
        return running.copy();
    }

    /** Returns whether a step could find anything new. On an idle node, only the expiry of a message changes a gap. */
    private boolean isDue() {
        return hasPendingGaps
                || !turns.isEmpty()
                || state.version() != scannedVersion
                || context.nanoTime() - scannedNanos >= RECHECK_INTERVAL.toNanos();
    }

    private void step() {
        if (turns.isEmpty()) {
            scannedVersion = state.version();
            state.filteredLogGroups().stream()
                    .flatMap(state::offsets)
                    .forEach(offset -> watch(offset.group(), offset.partition(), offset.offset()));
            hasPendingGaps = false;
            turns.addAll(gaps.keySet());
        }
        // Long scans use only the time that is left after every partition has had its turn.
        Deque<GroupOffset.Key> unfinished = new ArrayDeque<>();
        long startNanos = context.nanoTime();
        while (!(turns.isEmpty() && unfinished.isEmpty()) && context.nanoTime() - startNanos < STEP_MAX.toNanos()) {
            GroupOffset.Key key = (turns.isEmpty() ? unfinished : turns).remove();
            if (tryExtend(key)) {
                unfinished.add(key);
            }
        }
        if (!unfinished.isEmpty()) {
            hasPendingGaps = true;
        }
        scannedNanos = context.nanoTime();
    }

    /** Reads at most once, and returns whether the gap has grown and may grow further. */
    private boolean tryExtend(GroupOffset.Key key) {
        Optional<GroupOffset> committed = state.offset(key.group(), key.partition());
        Optional<Topic> topic = state.topic(key.partition().topicId());
        Optional<SegmentLog> log = state.log(key.partition());
        if (committed.isEmpty()
                || topic.isEmpty()
                || log.isEmpty()
                || state.settings(key.group()).isQueue()) {
            gaps.remove(key);
            return false;
        }
        long next = Math.max(log.get().start(), committed.get().offset());
        Optional<Gap> known = find(key, next);
        Gap gap = known.orElseGet(() -> emptyGap(key.group(), key.partition(), next));
        // If retention has overtaken the group, the group itself has not moved, and may still be stalled.
        boolean hasMovedOn = known.isEmpty() && committed.get().offset() == next;
        if (hasMovedOn && gap.filter.isAll()) {
            gaps.remove(key);
            return false;
        }
        boolean isCurrent = gap.toExclusive >= log.get().end()
                || (gap.isClosed && context.nanoTime() - gap.checkedNanos < RECHECK_INTERVAL.toNanos());
        Gap extended = isCurrent ? gap : extend(gap, topic.get(), key.partition(), log.get());
        gaps.put(key, extended);
        return !extended.isClosed && extended.toExclusive > gap.toExclusive;
    }

    private Gap extend(Gap gap, Topic topic, PartitionId partition, SegmentLog log) {
        if (gap.ttlMillis != Expiry.of(topic, 0)) {
            // The TTL has just changed, so the next round starts over.
            return gap;
        }
        long offset = gap.toExclusive;
        // Statistics do not justify a download, but delete_settled waits for the scan of a group with a filter.
        boolean mayDownload = !gap.isClosed
                && !gap.filter.isAll()
                && topic.config().get(TopicSetting.DELETE_SETTLED).orElse(false);
        if (log.tier()
                .findEvicted(offset)
                .filter(segment -> !mayDownload || log.tier().isLost(segment))
                .isPresent()) {
            // Without a filter, the group most likely receives the message.
            return endingAt(gap, offset, gap.isClosed || gap.filter.isAll());
        }
        DeliveryFilter filter =
                new DeliveryFilter(topic, gap.filter, context.clock().millis());
        try {
            ReadResult<LogSlice> read =
                    context.readers().of(partition, log).read(offset, READ_BYTES, LargeBatches.SPLIT);
            if (read.isDownloading()) {
                hasPendingGaps = true;
            }
            if (!(read instanceof ReadResult.Found<LogSlice> found)) {
                // A damaged message counts as lag, and delivery reports it.
                return read.isDamaged() ? endingAt(gap, offset, true) : gap;
            }
            for (RecordBatch batch : found.value().batches()) {
                offset = firstAdmitted(filter, partition, batch, offset);
                if (offset < batch.nextOffset()) {
                    return endingAt(gap, offset, true);
                }
            }
            return endingAt(gap, offset, false);
        } catch (InvalidBatchException | BrokerException e) {
            LOG.log(Level.DEBUG, "An unreadable message counts as lag; delivery reports the failure", e);
            return endingAt(gap, offset, true);
        }
    }

    private Gap endingAt(Gap gap, long offset, boolean isClosed) {
        return new Gap(gap.filter, gap.ttlMillis, gap.from, offset, isClosed, context.nanoTime());
    }

    /** Returns the offset after the batch if the filter admits none of its messages. */
    private static long firstAdmitted(DeliveryFilter filter, PartitionId partition, RecordBatch batch, long from) {
        for (OffsetRecord record :
                BatchRecords.of(filter.topic(), partition, batch).from(from)) {
            if (RecordCodec.isRecord(record.encoded()) && filter.admits(batch, record, partition, 1)) {
                return record.offset();
            }
        }
        return batch.nextOffset();
    }
}
