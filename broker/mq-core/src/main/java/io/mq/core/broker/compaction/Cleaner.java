package io.mq.core.broker.compaction;

import io.mq.core.storage.CleaningPass;
import io.mq.core.storage.ClosedSegment;
import io.mq.core.storage.SegmentLog;
import io.mq.core.task.BackgroundTask;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Compacts this node's segments as far as the journaled state permits, one partition at a time.
 *
 * <h2>Threads</h2>
 * {@link #tick} grants a budget of bytes. The passes run on the executor, one task per step, so that the memory for a
 * large batch is released between steps.
 */
final class Cleaner implements Closeable {

    private static final Logger LOG = System.getLogger(Cleaner.class.getName());

    static final Duration TICK = Duration.ofMillis(250);

    private record Running(CleanedLog log, PartitionProgress progress, PartitionPass pass) {}

    private final CleanerContext context;
    private final long bytesPerTick;
    private final Executor executor;
    private final LongSupplier nanoClock;
    private final BackgroundTask task;
    private final AtomicLong budget = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** By log, because a Raft snapshot gives a partition a new one. Guarded by {@code this}, like the next three. */
    private Map<SegmentLog, PartitionProgress> progress = Map.of();

    private final Deque<CleanedLog> ready = new ArrayDeque<>();
    private Running running;
    private boolean isClosed;

    /** The lasting failures, by partition name. */
    private volatile Map<String, Exception> failures = Map.of();

    /** Whether a pass or a failure may be left, even if its topic has been deleted. */
    private volatile boolean isActive;

    Cleaner(CleanerContext context, long bytesPerSecond, Executor executor, LongSupplier nanoClock) {
        this.context = context;
        this.bytesPerTick = Math.max(1, bytesPerSecond * TICK.toMillis() / 1000);
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.task = context.shards().tasks().add("compaction cannot remove old messages");
    }

    void startOn(ScheduledExecutorService scheduler) {
        task.repeat(scheduler, TICK, this::tick);
    }

    void tick() {
        // Without this, a failure would leave the health check during the pause before its retry.
        failures.forEach(task::failed);
        budget.updateAndGet(left -> Math.min(bytesPerTick, left + bytesPerTick));
        if (mayHaveWork() && isScheduled.compareAndSet(false, true)) {
            schedule();
        }
    }

    /** The thread starts only once a partition is compacted. */
    private boolean mayHaveWork() {
        return isActive
                || context.shards().all().stream()
                        .anyMatch(shard -> !shard.state().compactions().all().isEmpty());
    }

    private void schedule() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "The cleaner stops, because the broker is shutting down", e);
        }
    }

    private void run() {
        AtomicBoolean hasMore = new AtomicBoolean();
        try {
            task.attempt("the cleaner", () -> hasMore.set(budget.get() > 0 && step()));
        } finally {
            if (hasMore.get()) {
                schedule();
            } else {
                isScheduled.set(false);
            }
        }
    }

    /** Returns false if there is nothing to do. */
    private synchronized boolean step() {
        if (isClosed) {
            return false;
        }
        if (running != null) {
            advance(running);
            return true;
        }
        if (ready.isEmpty()) {
            findWork();
        }
        CleanedLog next = ready.poll();
        isActive = next != null || !failures.isEmpty();
        if (next != null) {
            refresh(next).ifPresent(this::begin);
        }
        return next != null;
    }

    /** Queues each partition that has work, so that all get one pass before any gets another. */
    private void findWork() {
        long now = nanoClock.getAsLong();
        Map<SegmentLog, PartitionProgress> known = new HashMap<>();
        Map<String, Exception> lasting = new TreeMap<>();
        for (CleanedLog log : context.released()) {
            SegmentLog files = log.segments();
            PartitionProgress last = progress.getOrDefault(files, new PartitionProgress());
            known.put(files, last);
            if (last.plan(log, files.cleanPoint(), files.closedSegments(), now).isEmpty()) {
                last.idle();
            } else if (!last.isBackingOff(now)) {
                ready.add(log);
            }
            last.lastingFailure().ifPresent(failure -> lasting.put(log.toString(), failure));
        }
        failures.keySet().stream().filter(name -> !lasting.containsKey(name)).forEach(task::succeeded);
        failures = lasting;
        progress = known;
    }

    /** Returns the log with its topic's current settings, or empty if it may no longer be compacted. */
    private Optional<CleanedLog> refresh(CleanedLog log) {
        return context.find(log.shard(), log.id()).filter(now -> now.segments().equals(log.segments()));
    }

    private void begin(CleanedLog log) {
        PartitionProgress last = progress.get(log.segments());
        CleaningPass files = log.segments().beginCleaning();
        CleaningPlan plan = last.plan(log, files.cleanPoint(), files.segments(), nanoClock.getAsLong());
        Optional<ClosedSegment> damaged = files.segments().stream()
                .filter(segment -> segment.baseOffset() < plan.end() && segment.awaitsRepair())
                .findFirst();
        if (damaged.isPresent()) {
            String cause = "the segment at offset %d is damaged; compaction continues after its repair, or after a trim"
                    .formatted(damaged.get().baseOffset());
            last.failed(new IOException(cause), nanoClock.getAsLong());
            return;
        }
        running = new Running(log, last, new PartitionPass(log, files, plan, context));
    }

    private void advance(Running current) {
        CleanedLog log = current.log;
        boolean continues = false;
        try {
            if (refresh(log).isEmpty()) {
                return;
            }
            long bytes = current.pass.step();
            budget.addAndGet(-bytes);
            context.counters().read(bytes);
            continues = !current.pass.isDone();
            if (!continues) {
                current.progress.succeeded(current.pass.plan());
                context.counters().passed();
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, () -> "A compaction pass over " + log + " has failed", e);
            current.progress.failed(e, nanoClock.getAsLong());
        } finally {
            if (!continues) {
                endPass();
            }
        }
    }

    private void endPass() {
        Running ended = running;
        running = null;
        try {
            ended.pass.close();
        } catch (IOException e) {
            ended.progress.failed(e, nanoClock.getAsLong());
        }
    }

    /** Abandons the current pass, once its current step has ended. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (running != null) {
            endPass();
        }
    }
}
