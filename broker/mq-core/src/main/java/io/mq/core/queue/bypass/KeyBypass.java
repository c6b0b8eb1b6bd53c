package io.mq.core.queue.bypass;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StateMemory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Reads past the busy keys of one queue, with one {@link BypassScan} at a time. Scans alternate between advancing the
 * {@link #frontier} and refilling busy keys. The state is only a local cache, which a new scan of the log restores.
 *
 * <p>Thread-safe and non-blocking.
 */
final class KeyBypass {
    private static final Logger LOG = System.getLogger(KeyBypass.class.getName());
    private static final int EMPTY_HEAP_BYTES = 400;
    private static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

    private final QueueContext context;
    private final Backlog backlog;
    private final Runnable onProgress;

    /** Invariant: every readable, unread message before this offset is in the range of its key in {@link #busy}. */
    private long frontier;

    /** By digest. Does not change while a scan runs. */
    private Map<Long, BusyKey> busy = new HashMap<>();

    private int seeks;
    private long chargedBytes;
    private boolean isRunning;
    private boolean isClosed;
    private boolean wasRefill;

    /** Whether a worker has asked since the last scan began. Only workers justify a download. */
    private boolean isWanted;

    private CompletableFuture<?> download = CompletableFuture.completedFuture(null);
    private long backoffEndNanos;

    /** The first damaged offset that a scan has skipped. The scans start over when it is readable, or after a repair. */
    private OptionalLong damaged = OptionalLong.empty();

    private long repairs;
    private long damageCheckNanos;

    KeyBypass(QueueContext context, Backlog backlog, Runnable onProgress) {
        this.context = context;
        this.backlog = backlog;
        this.onProgress = onProgress;
        this.backoffEndNanos = context.nanoTime();
        this.damageCheckNanos = backoffEndNanos;
    }

    /** Starts a scan if one is needed. Returns whether one is running, or waiting for a download. */
    synchronized boolean advance(Topic topic, boolean isForWorkers) {
        isWanted |= isForWorkers;
        if (!isRunning && !isClosed && context.nanoTime() - backoffEndNanos >= 0) {
            forgetOutdated();
            if (damaged.isPresent() && context.nanoTime() - damageCheckNanos >= 0) {
                checkDamage(topic, placeOf(damaged.getAsLong()));
            } else {
                scanNext(topic);
            }
        }
        return isRunning || !download.isDone();
    }

    synchronized boolean awaitsDownload() {
        return !isRunning && !download.isDone();
    }

    /** Frees the memory if the queue no longer needs a bypass. */
    synchronized boolean tryClose() {
        if (isRunning) {
            return false;
        }
        forgetOutdated();
        isClosed = !context.isStored(backlog) || !isNeeded(context.summaryOf(backlog));
        if (isClosed) {
            charge(0);
            context.intake().setBypassed(backlog, Intake.Bypassed.NONE);
        }
        return isClosed;
    }

    /** Reading in order may take long to reach the frontier, even if few messages are blocked on the way. */
    private boolean isNeeded(BacklogSummary summary) {
        return frontier > summary.next() || context.intake().needsBypass(summary);
    }

    private Place placeOf(long offset) {
        return new Place(backlog.id().partition(), offset);
    }

    private void forgetOutdated() {
        int seeksNow = backlog.seeks();
        long repairsNow = context.state()
                .log(backlog.id().partition())
                .map(log -> log.damage().repairs())
                .orElse(0L);
        if (seeksNow != seeks || (damaged.isPresent() && repairsNow != repairs)) {
            startOver();
        }
        seeks = seeksNow;
        repairs = repairsNow;
        long next = backlog.next();
        frontier = Math.max(frontier, next);
        busy.replaceAll((digest, key) -> key.startingAt(next));
        busy.values().removeIf(BusyKey::isEmpty);
        charge(EMPTY_HEAP_BYTES + (long) busy.size() * BusyKey.HEAP_BYTES);
        context.intake().setBypassed(backlog, new Intake.Bypassed(seeks, frontier, isFull()));
    }

    private void startOver() {
        frontier = 0;
        busy = new HashMap<>();
        damaged = OptionalLong.empty();
    }

    private void charge(long bytes) {
        context.memory().chargeSelections(bytes - chargedBytes);
        chargedBytes = bytes;
    }

    private boolean isFull() {
        return !context.memory().mayBypass(busy.size(), backlog.bypass().heapBytes());
    }

    private void scanNext(Topic topic) {
        BacklogSummary summary = context.summaryOf(backlog);
        int capacity = context.intake().bypassCapacity(backlog.id(), summary);
        if (capacity <= 0 || !isNeeded(summary)) {
            return;
        }
        boolean mayDownload = isWanted && download.isDone();
        LongPredicate mayRead = offset -> mayDownload || !context.records().isEvicted(placeOf(offset));
        boolean canAdvance = context.intake().unread(backlog.id(), frontier) > 0 && !isFull() && mayRead.test(frontier);
        boolean refills = !(canAdvance && wasRefill) && hasDrainedKey(mayRead);
        if (!canAdvance && !refills) {
            return;
        }
        StateMemory.Claim claim = context.memory().claim();
        int count = claim.addMessages(summary, capacity);
        if (count == 0) {
            return;
        }
        int room = context.intake().roomForBlocked(summary);
        ScanPlan plan = refills
                ? new RefillPlan(backlog.bypass(), keysWhere(mayRead), room, count)
                : new FrontierPlan(backlog.bypass(), busy, frontier, room);
        wasRefill = refills;
        isWanted = false;
        run(topic, plan, new BypassScan(context, topic, backlog, plan, count, mayDownload), claim);
    }

    private boolean hasDrainedKey(LongPredicate mayRead) {
        return busy.values().stream()
                .anyMatch(key -> backlog.bypass().countWaiting(key.digest()) == 0 && mayRead.test(key.fromInclusive()));
    }

    private List<BusyKey> keysWhere(LongPredicate mayRead) {
        return busy.values().stream()
                .filter(key -> mayRead.test(key.fromInclusive()))
                .toList();
    }

    private void run(Topic topic, ScanPlan plan, BypassScan scan, StateMemory.Claim claim) {
        isRunning = true;
        var unused = CompletableFuture.completedFuture(seeks)
                .thenComposeAsync(scan::run, context::scan)
                .whenCompleteAsync(
                        (isApplied, failure) -> {
                            // A closed claim counts until the next measurement, so many small scans would use up the
                            // budget.
                            claim.removeMessages(scan.unusedCount());
                            claim.close();
                            finish(topic, failure, failure == null && isApplied ? () -> record(plan, scan) : () -> {});
                        },
                        context::scan);
    }

    private void record(ScanPlan plan, BypassScan scan) {
        plan.changes(scan.position()).forEach(key -> busy.put(key.digest(), key));
        if (plan instanceof FrontierPlan) {
            frontier = scan.position();
        }
        damaged = damaged.isPresent() ? damaged : scan.firstDamaged();
        if (scan.findDownload().isPresent()) {
            download = DownloadWaits.untilNextAttempt(scan.findDownload().get());
            var unused = download.whenComplete((done, failure) -> onProgress.run());
        }
    }

    private void checkDamage(Topic topic, Place place) {
        isRunning = true;
        var unused = CompletableFuture.completedFuture(place)
                .thenApplyAsync(context.records()::isDamaged, context::scan)
                .whenComplete((isDamaged, failure) -> finish(topic, failure, () -> {
                    damageCheckNanos = context.nanoTime() + BACKOFF_NANOS;
                    if (failure == null && !isDamaged) {
                        startOver();
                    }
                }));
    }

    private void finish(Topic topic, Throwable failure, Runnable update) {
        synchronized (this) {
            isRunning = false;
            update.run();
            if (failure != null) {
                LOG.log(Level.DEBUG, "A scan past busy keys failed, and will be repeated", failure);
                backoffEndNanos = context.nanoTime() + BACKOFF_NANOS;
            } else if (context.isStored(backlog)) {
                advance(topic, false);
            }
        }
        onProgress.run();
    }
}
