package io.mq.core.simulation.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs one task at a time, in a seeded order and in virtual time. A task runs until it ends or waits. When all tasks
 * wait, time jumps to the next deadline.
 *
 * <p>A waiting task keeps its stack on a real thread, its carrier. Only one carrier is ever awake, so the simulation
 * needs no locks. A JVM runs one scheduler at a time.
 */
public final class Scheduler {
    public static final long FOREVER = Long.MAX_VALUE / 2;

    /** Each step takes some time, so that a polling loop reaches its timeout. */
    private static final long STEP_NANOS = 10_000;

    /** A run takes some ten thousand steps. This many in a row without idle time are a busy loop. */
    private static final int BUSY_STEPS_MAX = 300_000;

    private static final Executor CARRIERS = Executors.newCachedThreadPool(body -> {
        Thread thread = new Thread(body, "simulation");
        thread.setDaemon(true);
        return thread;
    });

    private static Scheduler active;

    private final SplittableRandom random;
    private final Trace trace = new Trace(this::nanos);
    private final List<Task> waiting = new ArrayList<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::sequence));
    private final IdentityHashMap<Object, Task> monitorOwners = new IdentityHashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private Task running;
    private long nanos;
    private long timerCount;
    private int busySteps;
    private boolean isEnding;
    private Throwable failure;

    /** The tasks of one simulated OS process, which die together. A new task joins the group of its creator. */
    public static final class TaskGroup {
        private boolean isKilled;

        public void kill() {
            isKilled = true;
        }

        public boolean isKilled() {
            return isKilled;
        }
    }

    /** Unwinds the stack of a killed task. Each further wait or I/O call of that task throws it again. */
    private static final class Killed extends Error {
        Killed() {
            super("the process was killed", null, false, false);
        }
    }

    private record Timer(long dueNanos, long sequence, TaskGroup group, Runnable body) {}

    private static final class Task {
        private final TaskGroup group;
        private final Runnable body;
        private final List<Object> monitors = new ArrayList<>();
        private BooleanSupplier condition;
        private long deadlineNanos;
        private boolean hasParkPermit;
        private Thread carrier;
        private volatile boolean isResumed;

        Task(TaskGroup group, Runnable body) {
            this.group = group;
            this.body = body;
        }
    }

    public Scheduler(long seed) {
        this.random = new SplittableRandom(seed);
    }

    static Scheduler active() {
        return active;
    }

    /** Runs {@code main} as the first task, and then kills the others. Returns the first failure of any task. */
    public Optional<Throwable> run(Runnable main) {
        activate(this);
        Task first = new Task(new TaskGroup(), () -> {
            main.run();
            isEnding = true;
        });
        resume(first);
        // Only a task that blocks or loops behind the scheduler's back takes this long in real time.
        ended.orTimeout(5, TimeUnit.MINUTES).join();
        return Optional.ofNullable(failure);
    }

    private static void activate(Scheduler scheduler) {
        active = scheduler;
    }

    /** Ends the run with a failure. Ignored in a killed task, whose errors nobody would see. */
    public void fail(Throwable cause) {
        if (!isKilled()) {
            failure = cause;
            isEnding = true;
        }
    }

    /** Returns whether the calling task has been killed. */
    public boolean isKilled() {
        return isKilled(running);
    }

    private boolean isKilled(Task task) {
        return isEnding || task.group.isKilled;
    }

    public Trace trace() {
        return trace;
    }

    public long nanos() {
        return nanos;
    }

    public void start(TaskGroup group, Runnable body) {
        waiting.add(new Task(group, body));
    }

    public void start(Runnable body) {
        start(running.group, body);
    }

    public void startAfter(long delayNanos, Runnable body) {
        timers.add(new Timer(nanos + Math.min(delayNanos, FOREVER), timerCount++, running.group, body));
    }

    public void sleep(Duration time) {
        await(() -> false, time.toNanos());
    }

    /** Lets other tasks run until the condition holds, and returns false after a timeout. */
    public boolean await(BooleanSupplier condition, long timeoutNanos) {
        Task self = running;
        if (!isKilled() && !condition.getAsBoolean()) {
            self.condition = condition;
            self.deadlineNanos = nanos + Math.min(timeoutNanos, FOREVER);
            self.isResumed = false;
            waiting.add(self);
            resume(next());
            while (!self.isResumed) {
                LockSupport.park(this);
            }
        }
        requireAlive();
        return condition.getAsBoolean();
    }

    public void requireAlive() {
        if (isKilled()) {
            throw new Killed();
        }
    }

    void park(long timeoutNanos) {
        Task self = running;
        await(() -> self.hasParkPermit, timeoutNanos);
        self.hasParkPermit = false;
    }

    void unpark(Thread thread) {
        for (Task task : waiting) {
            task.hasParkPermit |= task.carrier == thread;
        }
        running.hasParkPermit |= running.carrier == thread;
    }

    void enter(Object monitor) {
        if (!running.equals(monitorOwners.getOrDefault(monitor, running))) {
            await(() -> !monitorOwners.containsKey(monitor), FOREVER);
        }
        monitorOwners.put(monitor, running);
        running.monitors.add(monitor);
    }

    /** Leaves the monitor that the task entered last. */
    @SuppressWarnings("ReferenceEquality") // A monitor is an identity.
    void exit() {
        Object monitor = running.monitors.removeLast();
        for (Object held : running.monitors) {
            if (held == monitor) {
                return;
            }
        }
        monitorOwners.remove(monitor);
    }

    private void resume(Task task) {
        running = task;
        if (task.carrier == null) {
            CARRIERS.execute(() -> carry(task));
        } else {
            task.isResumed = true;
            LockSupport.unpark(task.carrier);
        }
    }

    /** Runs new tasks on this thread for as long as possible, because switching threads is slow. */
    private void carry(Task first) {
        Task task = first;
        while (task.carrier == null) {
            running = task;
            task.carrier = Thread.currentThread();
            try {
                requireAlive();
                task.body.run();
            } catch (RuntimeException | Error e) {
                fail(e);
            }
            if (isEnding && waiting.isEmpty()) {
                ended.complete(null);
                return;
            }
            task = next();
        }
        resume(task);
    }

    private Task next() {
        nanos += STEP_NANOS;
        if (++busySteps > BUSY_STEPS_MAX) {
            fail(new AssertionError("busy loop: the tasks never become idle"));
        }
        while (true) {
            while (!isEnding && !timers.isEmpty() && timers.peek().dueNanos <= nanos) {
                Timer due = timers.remove();
                start(due.group, due.body);
            }
            long wakeNanos = timers.isEmpty() ? Long.MAX_VALUE : timers.peek().dueNanos;
            int first = random.nextInt(waiting.size());
            for (int i = 0; i < waiting.size(); i++) {
                int index = (first + i) % waiting.size();
                Task task = waiting.get(index);
                if (task.deadlineNanos <= nanos || isKilled(task) || task.condition.getAsBoolean()) {
                    return waiting.remove(index);
                }
                wakeNanos = Math.min(wakeNanos, task.deadlineNanos);
            }
            nanos = wakeNanos;
            busySteps = 0;
        }
    }
}
