package io.mq.core.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Runs tasks only on request, so that a test controls every interleaving. */
final class ManualExecutor implements Executor {

    private final List<Runnable> tasks = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    boolean isIdle() {
        return tasks.isEmpty();
    }

    /** Runs the oldest task. */
    void runOne() {
        tasks.remove(0).run();
    }

    /** Runs a random pending task. */
    void runAny(RandomGenerator random) {
        tasks.remove(random.nextInt(tasks.size())).run();
    }

    /** Runs all tasks, including the tasks that they submit. */
    void runAll() {
        while (!isIdle()) {
            runOne();
        }
    }
}
