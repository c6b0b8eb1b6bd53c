package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.memory.DirtySet;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.scan.QueueScans;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Examines the partitions for one round of a {@link Dispatcher}, in round-robin order. So that a lease does not cost more
 * in a topic with many partitions, a round passes over those that were empty and have not changed, and stops when it has
 * enough offers. Each review of the dispatcher examines all partitions.
 *
 * <p>Confined to the dispatcher's executor, except for {@link #changed} and {@link #requestFullRound}.
 */
final class OfferFinder {
    private static final long NOT_EMPTY = Long.MIN_VALUE;

    private final QueueContext context;
    private final QueueScans scans;
    private final String group;
    private final Function<QueueId, PartitionSource> newSource;
    private final Map<Integer, PartitionSource> sources = new HashMap<>();
    private final Map<Backlog, BacklogSummary> toBypass = new LinkedHashMap<>();
    private final DirtySet<Integer> changed = new DirtySet<>();

    /** The partitions that the next round examines even if it has enough offers, because they affect the others. */
    private final BitSet watched = new BitSet();

    /** For each partition, until when it stays empty unless it changes. */
    private long[] emptyUntil = new long[0];

    /** Whether any partition has had a message with a priority. */
    private boolean hasPriorities;

    private volatile boolean isFullRoundDue;

    /** What a round has learned about the topic as a whole. */
    enum Coverage {
        /** No partition has or expects a message. */
        EMPTY,
        COMPLETE,
        /** The round had enough offers before it reached all partitions with messages. */
        PARTIAL
    }

    OfferFinder(QueueContext context, QueueScans scans, String group, Function<QueueId, PartitionSource> newSource) {
        this.context = context;
        this.scans = scans;
        this.group = group;
        this.newSource = newSource;
    }

    void changed(int partition) {
        changed.add(partition);
    }

    void requestFullRound() {
        isFullRoundDue = true;
    }

    /** @param enough the number of open offers after which only changed and watched partitions are examined */
    Coverage find(Offers found, Topic topic, RetryPolicy retries, int firstPartition, int enough) {
        boolean isFull = beginRound(topic);
        // Any partition may have the most urgent message.
        boolean mayStop = !(hasPriorities && found.isSelective());
        long now = context.now();
        Coverage coverage = Coverage.EMPTY;
        for (int i = 0; i < topic.partitions(); i++) {
            int partition = (firstPartition + i) % topic.partitions();
            boolean isRequired = isFull || watched.get(partition);
            if (!isRequired && now < emptyUntil[partition]) {
                continue;
            }
            if (!isRequired && mayStop && found.countOpen() >= enough) {
                coverage = Coverage.PARTIAL;
            } else if (!examine(found, topic, partition, retries, now) && coverage == Coverage.EMPTY) {
                coverage = Coverage.COMPLETE;
            }
        }
        return coverage;
    }

    /** Returns whether the round must examine all partitions. */
    private boolean beginRound(Topic topic) {
        int known = emptyUntil.length;
        if (known < topic.partitions()) {
            emptyUntil = Arrays.copyOf(emptyUntil, topic.partitions());
            Arrays.fill(emptyUntil, known, emptyUntil.length, NOT_EMPTY);
            IntStream.range(known, emptyUntil.length).forEach(added -> checkPriorities(topic, added));
        }
        changed.drain(partition -> {
            // A shard may have an added partition before the catalog does. It counts as not empty once it appears.
            if (partition < topic.partitions()) {
                watched.set(partition);
                checkPriorities(topic, partition);
            }
        });
        boolean isFull = isFullRoundDue;
        if (isFull) {
            isFullRoundDue = false;
        }
        return isFull;
    }

    private void checkPriorities(Topic topic, int partition) {
        hasPriorities = hasPriorities
                || !context.state()
                        .priorities(topic, topic.partition(partition))
                        .isEmpty();
    }

    /** Returns whether the partition is empty. */
    private boolean examine(Offers found, Topic topic, int partition, RetryPolicy retries, long now) {
        emptyUntil[partition] = NOT_EMPTY;
        Backlog backlog = context.state().backlog(group, topic, partition).orElse(null);
        if (backlog == null) {
            return false;
        }
        BacklogSummary summary = backlog.summary(now, retries);
        boolean isStuck = context.host().isStuck(topic, partition);
        boolean needsBypass = !isStuck && scans.needsBypass(backlog, summary);
        if (needsBypass) {
            toBypass.put(backlog, summary);
        }
        boolean isWatched = isStuck
                || needsBypass
                || summary.isCircuitOpen()
                || summary.heldMax() < Integer.MAX_VALUE
                || expectsChange(backlog.id());
        watched.set(partition, isWatched);
        if (isWatched
                || summary.isDue()
                || summary.ready() + summary.blocked() > 0
                || context.intake().unread(backlog.id(), summary.next()) > 0) {
            found.examine(sourceOf(backlog.id()), backlog, summary, isStuck);
            return false;
        }
        emptyUntil[partition] = backlog.nextDue();
        return true;
    }

    private boolean expectsChange(QueueId queue) {
        return findSource(queue)
                .map(source -> source.download != null || source.pipeline.expectsChange(queue))
                .orElseGet(() -> context.host().pendingAppends().hasAny(queue.partition()));
    }

    /** Returns the backlogs with busy keys, as the rounds since this map was last cleared have found them. */
    Map<Backlog, BacklogSummary> toBypass() {
        return toBypass;
    }

    PartitionSource sourceOf(QueueId queue) {
        return sources.computeIfAbsent(queue.partition().partition(), first -> newSource.apply(queue));
    }

    Optional<PartitionSource> findSource(QueueId queue) {
        return Optional.ofNullable(sources.get(queue.partition().partition()));
    }

    /** Returns the sources of the partitions that have had messages. */
    Collection<PartitionSource> sources() {
        return sources.values();
    }

    /** Returns a download that some partition waits for. */
    Optional<SegmentNotCachedException> findMiss() {
        return watched.stream()
                .mapToObj(sources::get)
                .filter(source -> source != null && source.download != null)
                .map(source -> source.download.miss())
                .findFirst();
    }
}
