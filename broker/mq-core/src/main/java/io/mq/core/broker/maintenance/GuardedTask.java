package io.mq.core.broker.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Catches the failures of a periodic task, because an uncaught exception would silently cancel all later runs. A
 * failure that repeats, for example on a full disk, is reported about once a minute, so that it does not flood the log.
 */
final class GuardedTask implements Runnable {

    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final BrokerMaintenance.Task task;
    private final Consumer<Exception> report;
    private final long runsPerReport;
    private long runsSinceReport;
    private Class<?> reportedType;

    GuardedTask(BrokerMaintenance.Task task, Duration interval, Consumer<Exception> report) {
        this.task = task;
        this.report = report;
        this.runsPerReport = REPORT_INTERVAL.dividedBy(interval);
    }

    @Override
    public void run() {
        runsSinceReport++;
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            if (e.getClass() != reportedType || runsSinceReport >= runsPerReport) {
                reportedType = e.getClass();
                runsSinceReport = 0;
                report.accept(e);
            }
        }
    }
}
