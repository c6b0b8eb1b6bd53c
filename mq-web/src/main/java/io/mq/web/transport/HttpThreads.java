package io.mq.web.transport;

import io.mq.core.broker.shard.BrokerThreads;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Creates the timer threads that the HTTP layer owns. */
public final class HttpThreads {

    private HttpThreads() {}

    /** Runs the task once per {@link StallDetector#TICK}, until the returned executor is shut down. */
    public static ScheduledExecutorService everyTick(Runnable task) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(BrokerThreads.named("mq-http-timer"));
        long tick = StallDetector.TICK.toMillis();
        var _ = timer.scheduleWithFixedDelay(task, tick, tick, TimeUnit.MILLISECONDS);
        return timer;
    }
}
