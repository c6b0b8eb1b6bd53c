package io.mq.web.transport;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Creates the threads that the HTTP layer owns. */
public final class HttpThreads {

    private HttpThreads() {}

    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs the task once per {@link StallDetector#TICK}, until the returned executor is shut down. */
    static ScheduledExecutorService everyTick(Runnable task) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(named("mq-http-timer"));
        long tick = StallDetector.TICK.toMillis();
        var unused = timer.scheduleWithFixedDelay(task, tick, tick, TimeUnit.MILLISECONDS);
        return timer;
    }
}
