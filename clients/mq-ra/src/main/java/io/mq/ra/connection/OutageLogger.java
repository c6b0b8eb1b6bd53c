package io.mq.ra.connection;

import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Logs the failures of an activity that is retried, at most once a minute. Thread-safe. */
public final class OutageLogger {
    /** The pause between attempts. */
    public static final long RETRY_MILLIS = 1000;

    private static final Logger LOG = Logger.getLogger(OutageLogger.class.getName());
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String activity;
    private long reportedNanos = System.nanoTime() - QUIET_NANOS;
    private boolean isReported;

    public OutageLogger(String activity) {
        this.activity = activity;
    }

    public synchronized void report(Throwable failure) {
        LOG.log(Level.FINE, activity, failure);
        if (System.nanoTime() - reportedNanos >= QUIET_NANOS) {
            reportedNanos = System.nanoTime();
            isReported = true;
            Throwable cause = failure.getMessage() == null && failure.getCause() != null ? failure.getCause() : failure;
            LOG.warning("%s has failed, and is being retried: %s".formatted(activity, cause));
        }
    }

    public synchronized void end() {
        if (isReported) {
            isReported = false;
            LOG.info(activity + " has resumed");
        }
    }
}
