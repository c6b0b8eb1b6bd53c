package io.mq.core.queue.priority;

import io.mq.batch.Priority;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.filter.Filter;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.state.queue.PriorityRanges;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;

/**
 * Looks in the unread part of one queue for messages that are more urgent than its ready ones, and admits them early. It
 * runs one {@link UrgentScan} at a time, for the highest priority that may be left. Its state is only a local cache.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PrioritySearch {
    private static final Logger LOG = System.getLogger(PrioritySearch.class.getName());

    /** Bounds the cost of examining passed-over messages again, in records per message that the queue reads. */
    private static final int RESCANS_PER_MESSAGE = 16;

    /** After this time, urgent messages without keys no longer wait for older ones whose keys are being checked. */
    private static final long KEYLESS_WAIT_NANOS = Duration.ofMillis(100).toNanos();

    private static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

    private final QueueContext context;
    private final Backlog backlog;
    private final SearchWait wait;

    /** For each priority, the offset before which no message of that or a higher priority can be admitted. */
    private final long[] cursors = new long[Priority.MAX + 1];

    /** Finds the messages without keys while this search is busy checking keys. Null in that search itself. */
    private final PrioritySearch keyless;

    private Basis basis;

    /** The first urgent message that was left in the log because of its key, and the work done since then. */
    private long firstPassedOver = Long.MAX_VALUE;

    private long readAtPassOver;
    private long scannedSincePassOver;

    private boolean isRunning;
    private long startedNanos;
    private boolean isDownloading;
    private long backoffEndNanos;

    /** The search ends at this priority. */
    private int floor;

    private Runnable onProgress = () -> {};

    /** The search starts over when any of this changes. */
    private record Basis(int seeks, Filter groupFilter) {}

    /**
     * @param priority the highest that an unread message may have
     * @param awaited the priority below which messages should wait for the search
     */
    public record Unread(int priority, int awaited) {
        public static final Unread NONE = new Unread(Priority.NONE, Priority.NONE);
    }

    PrioritySearch(QueueContext context, Backlog backlog, SearchWait wait) {
        this(context, backlog, wait, new PrioritySearch(context, backlog, wait, null));
    }

    private PrioritySearch(QueueContext context, Backlog backlog, SearchWait wait, PrioritySearch keyless) {
        this.context = context;
        this.backlog = backlog;
        this.wait = wait;
        this.keyless = keyless;
        this.backoffEndNanos = context.nanoTime();
    }

    /** Returns whether the queue has read its whole log, or its backlog is not the stored one. */
    boolean isObsolete() {
        return context.intake().unread(backlog.id(), backlog.next()) == 0 || !context.isStored(backlog);
    }

    /** @param hasRoom whether the queue may admit messages early now */
    synchronized Unread unread(Topic topic, long from, boolean hasRoom) {
        if (!isRunning) {
            rewindIfOutdated();
        }
        int priority = highestFrom(topic, from);
        boolean mayWait = hasRoom && wait.isAllowed() && !isDownloading && !isBackingOff();
        return new Unread(priority, mayWait ? priority : Priority.NONE);
    }

    private boolean isBackingOff() {
        return context.nanoTime() - backoffEndNanos < 0;
    }

    private void rewindIfOutdated() {
        Basis current =
                new Basis(backlog.seeks(), context.state().filter(backlog.id().group()));
        if (!current.equals(basis)) {
            basis = current;
            rewind(0);
        } else if ((backlog.countRead() - readAtPassOver) * RESCANS_PER_MESSAGE > scannedSincePassOver) {
            rewind(firstPassedOver);
        }
    }

    private void rewind(long offset) {
        Arrays.setAll(cursors, priority -> Math.min(cursors[priority], offset));
        firstPassedOver = Long.MAX_VALUE;
    }

    private int highestFrom(Topic topic, long from) {
        long end = from + context.intake().unread(backlog.id(), from);
        PriorityRanges ranges = context.state().priorities(topic, backlog.id().partition());
        int priority = Priority.MAX;
        while (priority > Priority.NONE && ranges.firstAtLeast(priority, Math.max(from, cursors[priority])) >= end) {
            priority--;
        }
        return priority;
    }

    /**
     * Searches until it has admitted some messages above a priority, or none is left.
     *
     * @param progress runs on any thread when the result of {@link #unread} may have changed
     */
    public synchronized void start(Topic topic, int above, Runnable progress) {
        floor = above;
        onProgress = progress;
        if (!isRunning && !isBackingOff()) {
            startedNanos = context.nanoTime();
            rewindIfOutdated();
            scanNext(topic);
        } else if (isRunning && keyless != null && context.nanoTime() - startedNanos > KEYLESS_WAIT_NANOS) {
            keyless.start(topic, above, progress);
        }
    }

    private void scanNext(Topic topic) {
        BacklogSummary summary = context.summaryOf(backlog);
        int priority = highestFrom(topic, summary.next());
        if (priority <= floor || isObsolete()) {
            onProgress = () -> {};
            return;
        }
        StateMemory.Claim claim = context.memory().claim();
        int count = claim.addMessages(summary, Math.max(0, context.intake().earlyCapacity(summary)));
        if (count == 0) {
            backoffEndNanos = context.nanoTime() + BACKOFF_NANOS;
            return;
        }
        UrgentScan scan = new UrgentScan(context, topic, backlog, summary, priority, cursors, count, keyless == null);
        isRunning = true;
        wait.searchStarted();
        var unused = scan.run(this::setDownloading)
                .whenCompleteAsync(
                        (admitted, failure) -> {
                            claim.close();
                            finished(topic, scan, admitted, failure);
                        },
                        context::scan);
    }

    private synchronized void setDownloading(boolean isNow) {
        isDownloading = isNow;
    }

    private synchronized void finished(Topic topic, UrgentScan scan, Integer admitted, Throwable failure) {
        wait.searchEnded(failure == null ? admitted : 0);
        isRunning = false;
        Runnable progress = onProgress;
        if (failure != null) {
            LOG.log(Level.DEBUG, "A search for urgent messages failed, and will be repeated", failure);
            backoffEndNanos = context.nanoTime() + BACKOFF_NANOS;
        } else {
            record(scan);
            if (admitted == 0) {
                scanNext(topic);
            }
        }
        progress.run();
        if (!isRunning) {
            // The callback would keep a dispatcher without members in memory.
            onProgress = () -> {};
        }
    }

    private void record(UrgentScan scan) {
        Arrays.setAll(cursors, scan::cursor);
        if (firstPassedOver == Long.MAX_VALUE) {
            readAtPassOver = backlog.countRead();
            scannedSincePassOver = 0;
        }
        firstPassedOver = Math.min(firstPassedOver, scan.firstPassedOver());
        scannedSincePassOver += scan.recordsScanned();
    }
}
