package io.mq.grpc.consume;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The settings and the scheduler that all Consume calls share.
 *
 * @param releaseTimeout how long a consumer may take to release a revoked partition
 * @param scheduler runs heartbeats and timeouts; its tasks must be short
 */
public record ConsumeConfig(Duration heartbeatInterval, Duration releaseTimeout, ScheduledExecutorService scheduler) {

    /**
     * The server sends a consumer more data when fewer than this many bytes are buffered for its socket. This amount is
     * enough to keep the socket busy while the next chunk is read from the log.
     */
    static final int READY_BYTES = 256 << 10;

    Future<?> everyHeartbeat(Runnable task) {
        return scheduler.scheduleWithFixedDelay(
                task, heartbeatInterval.toNanos(), heartbeatInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    Future<?> afterReleaseTimeout(Runnable task) {
        return scheduler.schedule(task, releaseTimeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
