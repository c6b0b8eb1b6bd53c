package io.mq.core.queue.scan;

import io.mq.batch.Priority;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.filter.Filter;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.scan.QueueScans.Unread;
import io.mq.core.state.queue.PriorityRanges;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Looks in the unread part of one queue for messages that are more urgent than its ready ones, and admits them early. Each
 * {@link UrgentScan} looks for the highest priority that may be left.
 *
 * <p>Thread-safe and non-blocking.
 */
final class PrioritySearch extends QueueScanner {
    /** Bounds the cost of examining passed-over messages again, in records per message that the queue reads. */
    private static final int RESCANS_PER_MESSAGE = 16;

    /** After this time, urgent messages without keys no longer wait for older ones whose keys are being checked. */
    private static final long KEYLESS_WAIT_NANOS = Duration.ofMillis(100).toNanos();

    private final SearchWait wait;

    /** For each priority, the offset before which no message of that or a higher priority can be admitted. */
    final long[] cursors = new long[Priority.MAX + 1];

    /** Finds the messages without keys while this search is busy checking keys. Null in that search itself. */
    final PrioritySearch keyless;

    private Basis basis;

    /** The first urgent message that was left in the log because of its key, and the work done since then. */
    private long firstPassedOver = Long.MAX_VALUE;

    private long readAtPassOver;
    private long scannedSincePassOver;

    private long startedNanos;

    /** The search ends at this priority. */
    private int floor;

    /** The search starts over when any of this changes. */
    private record Basis(int seeks, Filter groupFilter) {}

    PrioritySearch(
            QueueContext context, Backlog backlog, Consumer<QueueId> onProgress, SearchWait wait, boolean isKeyless) {
        super(context, backlog, onProgress);
        this.wait = wait;
        this.keyless = isKeyless ? null : new PrioritySearch(context, backlog, onProgress, wait, true);
    }

    /** Returns whether the queue has read its whole log, or its backlog is not the stored one. */
    boolean isObsolete() {
        return context.intake().unread(backlog.id(), backlog.next()) == 0 || !context.isStored(backlog);
    }

    /** @param hasRoom whether the queue may admit messages early now */
    synchronized Unread unread(Topic topic, long from, boolean hasRoom) {
        if (!isRunning() && !isDownloading()) {
            rewindIfOutdated();
        }
        int priority = highestFrom(topic, from);
        boolean mayWait = hasRoom && wait.isAllowed() && !isDownloading() && !isBackingOff();
        return new Unread(priority, mayWait ? priority : Priority.NONE);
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

    /** Searches until it has admitted some messages above a priority, or none is left. */
    synchronized void start(Topic topic, int above) {
        floor = above;
        if (mayScan()) {
            startedNanos = context.nanoTime();
            rewindIfOutdated();
            resume(topic);
        } else if (isRunning() && keyless != null && context.nanoTime() - startedNanos > KEYLESS_WAIT_NANOS) {
            keyless.start(topic, above);
        }
    }

    private boolean mayScan() {
        return !isRunning() && !isDownloading() && !isBackingOff();
    }

    @Override
    void resume(Topic topic) {
        if (!mayScan() || isObsolete()) {
            return;
        }
        BacklogSummary summary = context.summaryOf(backlog);
        int priority = highestFrom(topic, summary.next());
        if (priority <= floor) {
            return;
        }
        if (tryScan(
                topic,
                summary,
                context.intake().earlyCapacity(summary),
                count -> new UrgentScan(this, topic, summary, priority, count),
                (scan, hasSucceeded) -> finished(topic, scan, hasSucceeded))) {
            wait.searchStarted();
        } else {
            // Deliveries must not wait for a search that cannot start.
            backOff();
        }
    }

    private void finished(Topic topic, UrgentScan scan, boolean hasSucceeded) {
        int admitted = hasSucceeded ? scan.arrivals.size() : 0;
        wait.searchEnded(admitted);
        if (hasSucceeded) {
            record(scan);
        }
        if (admitted == 0) {
            resume(topic);
        }
    }

    private void record(UrgentScan scan) {
        System.arraycopy(scan.cursors, 0, cursors, 0, cursors.length);
        if (firstPassedOver == Long.MAX_VALUE) {
            readAtPassOver = backlog.countRead();
            scannedSincePassOver = 0;
        }
        firstPassedOver = Math.min(firstPassedOver, scan.firstPassedOver);
        scannedSincePassOver += scan.recordsScanned;
    }
}
