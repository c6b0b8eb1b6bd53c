package io.mq.core.task;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the progress of a background task and of its items, such as partitions. An item is any value with
 * {@code equals} and a {@code toString} that an operator understands.
 *
 * <p>The task has a {@linkplain #problem problem} if an attempt hangs, or if an item fails twice in a row. A routine
 * failure, such as a leader change, must last for a minute. The problem ends when the item succeeds, or when the task
 * no longer attempts it. Work that is {@linkplain #skipped skipped} in every run for too long is a problem too.
 *
 * <p>Thread-safe.
 */
public final class BackgroundTask {

    private static final Logger LOG = System.getLogger(BackgroundTask.class.getName());

    /** Much longer than an election or a burst of load. */
    private static final Duration ROUTINE_MAX = Duration.ofMinutes(1);

    /** Longer than the timeouts of the calls that tasks make, which give a more precise cause. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    /** Longer than the retry delay of any task that is not periodic. */
    private static final Duration FORGET_AFTER = Duration.ofSeconds(10);

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /** The most runs to skip after a failure. The limit is low, because the disk may keep filling in the meantime. */
    private static final int PAUSE_RUNS_MAX = 16;

    private static final int PARTITIONS_PER_INTERVAL = 500;
    private static final int SKIPPED_SCANS_MAX = 30;

    /** Bounds the memory. One item is enough to show a problem. */
    private static final int ITEMS_MAX = 1000;

    /** The item that stands for a whole run. */
    private static final Object RUN = new Object();

    private record Failure(String cause, long firstNanos, long lastNanos, long lastRun, boolean isProblem) {}

    /** @param isRepeated whether the current run has skipped the item too */
    private record Skip(long position, long firstNanos, Optional<String> problem, boolean isRepeated) {}

    private final String consequence;
    private final LongSupplier nanoClock;
    private final Map<Object, Failure> failures = new LinkedHashMap<>();

    /** Apart from the failures, so that ordinary waits cannot crowd those out. */
    private final Map<Object, Skip> skips = new LinkedHashMap<>();

    /** For each unfinished attempt, when it started or last made progress. */
    private final Map<Object, Long> runningNanos = new LinkedHashMap<>();

    /** For each type of failure, when it was last logged as a warning. */
    private final Map<Class<?>, Long> loggedNanos = new LinkedHashMap<>();

    private BooleanSupplier isStopping = () -> false;
    private long runs;
    private int pauseRuns;
    private int skippedRuns;
    private boolean isLogged;

    BackgroundTask(String consequence, LongSupplier nanoClock) {
        this.consequence = consequence;
        this.nanoClock = nanoClock;
    }

    /** Runs an action periodically until the scheduler is shut down. */
    public void repeat(ScheduledExecutorService scheduler, Duration interval, Action action) {
        schedule(scheduler, interval, () -> run(action));
    }

    /** Like {@link #repeat}, but skips runs after the action has thrown, so that a failing store gets few requests. */
    public void repeatWithBackoff(ScheduledExecutorService scheduler, Duration interval, Action action) {
        schedule(scheduler, interval, () -> {
            if (skippedRuns++ >= pauseRuns) {
                skippedRuns = 0;
                pauseRuns = run(action) ? 0 : Math.min(PAUSE_RUNS_MAX, 2 * pauseRuns + 1);
            }
        });
    }

    /**
     * Like {@link #repeat}, for an action that visits every partition. It runs less often the more partitions there are,
     * so that idle ones do not raise the node's CPU use.
     */
    public void repeatScan(
            ScheduledExecutorService scheduler, Duration interval, IntSupplier partitions, Action action) {
        schedule(scheduler, interval, () -> scan(partitions.getAsInt(), action));
    }

    void scan(int partitions, Action action) {
        if (skippedRuns++ >= Math.min(SKIPPED_SCANS_MAX, partitions / PARTITIONS_PER_INTERVAL)) {
            skippedRuns = 0;
            var _ = run(action);
        }
    }

    private synchronized void schedule(ScheduledExecutorService scheduler, Duration interval, Runnable run) {
        isStopping = scheduler::isShutdown;
        // Intervals are in the scheduler's time, even if a test has stopped the broker's clock.
        new AlignedTask(run, interval, System::nanoTime).startOn(scheduler);
    }

    boolean run(Action action) {
        synchronized (this) {
            runs++;
        }
        try {
            return attempt(RUN, () -> {
                action.run();
                endRun();
            });
        } catch (Error e) {
            // The scheduler silently cancels all later runs.
            failed(RUN, e);
            throw e;
        }
    }

    /** Works on one item and returns whether that succeeded. A failure is recorded instead of thrown. */
    public boolean attempt(Object item, Action action) {
        started(item);
        try {
            action.run();
        } catch (IOException | RuntimeException e) {
            failed(item, e);
            return false;
        }
        succeeded(item);
        return true;
    }

    /** Starts asynchronous work on one item and records its outcome. A failure to start is not thrown either. */
    public void start(Object item, Supplier<? extends CompletableFuture<?>> work) {
        var _ = track(item, () -> work.get().thenAccept(result -> {}));
    }

    /** Like {@link #start}, and returns the outcome. */
    public <T> CompletableFuture<T> track(Object item, Supplier<CompletableFuture<T>> work) {
        started(item);
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        succeeded(item);
                    } else {
                        failed(item, failure);
                    }
                });
    }

    private synchronized void started(Object item) {
        failures.computeIfPresent(item, (key, last) -> isAbandoned(key, last, nanoClock.getAsLong()) ? null : last);
        if (runningNanos.size() < ITEMS_MAX) {
            runningNanos.putIfAbsent(item, nanoClock.getAsLong());
        }
    }

    /** Records progress within long attempts, so that they do not count as hanging. */
    public synchronized void progressed() {
        long now = nanoClock.getAsLong();
        runningNanos.replaceAll((item, since) -> now);
    }

    public synchronized void succeeded(Object item) {
        finished(item);
        failures.remove(item);
        logIfResolved();
    }

    private void logIfResolved() {
        if (isLogged && failures.isEmpty() && skipProblems().isEmpty()) {
            isLogged = false;
            LOG.log(Level.INFO, "Resolved: {0}", consequence);
        }
    }

    /**
     * Records that this run has left out work that is due. Call it wherever a task waits for something that may never
     * happen. The wait starts over when the position changes, or when a run ends without this call.
     *
     * @param position any number that changes when the item advances, such as an offset
     * @param waitMax longer than any ordinary wait for this cause
     * @param cause what the work waits for, and what the operator can do
     */
    public synchronized void skipped(Object item, long position, Duration waitMax, String cause) {
        Skip last = skips.get(item);
        if (last == null && skips.size() >= ITEMS_MAX) {
            return;
        }
        long now = nanoClock.getAsLong();
        long first = last != null && last.position == position ? last.firstNanos : now;
        Optional<String> problem =
                now - first >= waitMax.toNanos() ? Optional.of(describe(item, cause)) : Optional.empty();
        skips.put(item, new Skip(position, first, problem, true));
        if (problem.isPresent() && tryStartLogInterval(Skip.class, now)) {
            isLogged = true;
            LOG.log(Level.WARNING, problem.get());
        }
    }

    /** Forgets the items that this run has not {@linkplain #skipped skipped}. {@link #repeat} calls this itself. */
    public synchronized void endRun() {
        if (!skips.isEmpty()) {
            skips.values().removeIf(skip -> !skip.isRepeated);
            skips.replaceAll((item, skip) -> new Skip(skip.position, skip.firstNanos, skip.problem, false));
            logIfResolved();
        }
    }

    private List<String> skipProblems() {
        return skips.values().stream().flatMap(skip -> skip.problem.stream()).toList();
    }

    /** Records a failure for which nothing was thrown. Call it on every attempt. */
    public void blocked(Object item, String cause) {
        failed(item, new IOException(cause));
    }

    public synchronized void failed(Object item, Throwable failure) {
        Throwable cause = Failures.cause(failure);
        cause = cause instanceof UncheckedIOException ? cause.getCause() : cause;
        boolean isExpected = cause instanceof IOException || cause instanceof BrokerException;
        String text = isExpected && cause.getMessage() != null ? cause.getMessage() : cause.toString();
        long now = nanoClock.getAsLong();
        Failure last = failures.get(item);
        long first = last == null ? now : last.firstNanos;
        boolean isRoutine = isRoutine(cause);
        boolean isProblem = isRoutine ? now - first >= ROUTINE_MAX.toNanos() : last != null || cause instanceof Error;
        finished(item);
        if (last != null || failures.size() < ITEMS_MAX) {
            failures.put(item, new Failure(text, first, now, runs, isProblem));
        }
        if ((isProblem || !isRoutine) && !isStopping.getAsBoolean() && tryStartLogInterval(cause.getClass(), now)) {
            isLogged = true;
            LOG.log(Level.WARNING, describe(item, text), isExpected ? null : cause);
        } else {
            LOG.log(Level.DEBUG, () -> describe(item, text));
        }
    }

    /** Each type of failure has its own interval, so that a repeated failure does not hide a new one. */
    private boolean tryStartLogInterval(Class<?> type, long now) {
        Long last = loggedNanos.get(type);
        if (last != null && now - last < LOG_INTERVAL.toNanos()) {
            return false;
        }
        loggedNanos.put(type, now);
        return true;
    }

    private void finished(Object item) {
        runningNanos.remove(item);
        runningNanos.replace(RUN, nanoClock.getAsLong());
    }

    private static boolean isRoutine(Throwable cause) {
        if (!(cause instanceof BrokerException refusal)) {
            return cause instanceof RejectedExecutionException;
        }
        return switch (refusal.reason()) {
            case NOT_LEADER, NODE_NOT_READY, OUTCOME_UNKNOWN, SHUTTING_DOWN, BROKER_BUSY, UPGRADE_UNFINISHED -> true;
            // The task lost a race with a request.
            case TOPIC_DELETED, LEASE_LOST, GROUP_HAS_MEMBERS -> true;
            default -> refusal.reason().kind() == Kind.NOT_FOUND;
        };
    }

    /** Returns why the task makes no progress, with the item that has been failing longest. */
    public synchronized Optional<String> problem() {
        long now = nanoClock.getAsLong();
        failures.entrySet().removeIf(entry -> isAbandoned(entry.getKey(), entry.getValue(), now));
        List<String> lasting = failures.entrySet().stream()
                .filter(entry -> entry.getValue().isProblem)
                .map(entry -> describe(entry.getKey(), entry.getValue().cause))
                .toList();
        return summarize(lasting).or(() -> findHanging(now)).or(() -> summarize(skipProblems()));
    }

    private static Optional<String> summarize(List<String> problems) {
        return problems.stream()
                .findFirst()
                .map(first -> problems.size() == 1 ? first : "%s (and %d more)".formatted(first, problems.size() - 1));
    }

    private Optional<String> findHanging(long now) {
        return runningNanos.entrySet().stream()
                .filter(entry -> now - entry.getValue() >= SILENCE_MAX.toNanos())
                .reduce((outer, inner) -> inner)
                .map(entry -> describe(
                        entry.getKey(),
                        "an attempt has not finished for %d s; check the disk, the object store and the other nodes"
                                .formatted(
                                        Duration.ofNanos(now - entry.getValue()).toSeconds())));
    }

    /** A periodic task must have finished a whole run without the item, however long its interval is. */
    private boolean isAbandoned(Object item, Failure failure, long now) {
        return !runningNanos.containsKey(item)
                && now - failure.lastNanos >= FORGET_AFTER.toNanos()
                && (runs == 0 || runs - failure.lastRun >= 2);
    }

    private String describe(Object item, String cause) {
        return consequence + ": " + (RUN.equals(item) ? "" : item + ": ") + cause;
    }
}
