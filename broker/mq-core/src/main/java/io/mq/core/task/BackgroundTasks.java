package io.mq.core.task;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** The background tasks of a node. The health check lists their problems. Thread-safe. */
public final class BackgroundTasks {

    private final LongSupplier nanoClock;
    private final List<BackgroundTask> tasks = new CopyOnWriteArrayList<>();

    public BackgroundTasks(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Registers a task for the lifetime of the node.
     *
     * @param consequence the start of the task's problem text, such as "retention cannot delete old messages"
     */
    public BackgroundTask add(String consequence) {
        BackgroundTask task = new BackgroundTask(consequence, nanoClock);
        tasks.add(task);
        return task;
    }

    /** Adopts tasks that had to be created before this instance. */
    public void addAll(BackgroundTasks earlier) {
        tasks.addAll(earlier.tasks);
    }

    /** Registers and schedules a task that has no separate items. */
    public void repeat(ScheduledExecutorService scheduler, String name, Duration interval, Action action) {
        add("the " + name + " makes no progress").repeat(scheduler, interval, action);
    }

    /** Returns at most one problem for each task. */
    public List<String> problems() {
        return tasks.stream().flatMap(task -> task.problem().stream()).toList();
    }
}
