package io.mq.client.internal.worker;

import io.mq.client.QueueWorker;
import io.mq.client.internal.connection.ClientLoop;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the group's time limit to a session's leases, with one timer for the earliest deadline. Confined to the event
 * loop.
 */
final class TimeLimits {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());

    /** Each check visits all leases, so deadlines that are this close share one. */
    private static final long CHECK_NANOS_MIN = Duration.ofMillis(10).toNanos();

    /** How long an interrupted listener may take to clean up before the worker warns. */
    private static final long OVERRUN_NANOS = Duration.ofSeconds(1).toNanos();

    private final WorkerSession session;

    /** Null if no check is scheduled. */
    private ClientLoop.Timer timer;

    private long dueNanos;

    TimeLimits(WorkerSession session) {
        this.session = session;
    }

    void watch(Lease.Response response) {
        if (response.hasTimeLimit()) {
            checkBy(response.startByNanos());
        }
    }

    private void checkBy(long nanos) {
        if (timer == null || nanos - dueNanos < 0) {
            stop();
            dueNanos = nanos;
            Duration delay = Duration.ofNanos(Math.max(CHECK_NANOS_MIN, nanos - System.nanoTime()));
            timer = session.connection.loop().after(delay, this::check);
        }
    }

    private void check() {
        timer = null;
        long now = System.nanoTime();
        List<Lease> stale = new ArrayList<>();
        for (Lease lease : session.leases.unsettled()) {
            Lease.Response response = lease.job.first.response;
            if (!response.hasTimeLimit()) {
                continue;
            }
            if (lease.wasStarted()) {
                checkStarted(lease.job, now);
            } else if (response.isTooLateToStart(now)) {
                stale.add(lease);
                // A thread that read the clock a moment earlier may still start it.
                checkBy(response.limitNanos());
            } else {
                checkBy(response.startByNanos());
            }
        }
        if (!stale.isEmpty()) {
            session.onStale(stale);
            session.advance();
        }
    }

    private void checkStarted(Job job, long now) {
        long limit = job.first.response.limitNanos();
        if (now - limit < 0) {
            checkBy(limit);
            return;
        }
        if (!job.timeOut() || job.isOverrunLogged) {
            return;
        }
        if (now - limit < OVERRUN_NANOS) {
            checkBy(limit + OVERRUN_NANOS);
            return;
        }
        job.isOverrunLogged = true;
        LOG.log(
                Level.WARNING,
                "The listener of {0} is still running after the time limit of group {1}, and keeps its thread. Make it"
                        + " end when it is interrupted, or raise the limit",
                job.first.message,
                session.group());
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
