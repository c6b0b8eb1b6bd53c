package io.mq.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Tells the application what has become of settlements, in order. Confined to the loop, but for {@link #isCurrent}. */
final class SettlementReports {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());

    private record Report(LeasedMessage message, DeliveryState state, MqException failure) {}

    private final SettlementListener listener;
    private final Executor executor;
    private List<Report> untold = new ArrayList<>();
    private volatile Thread telling;

    SettlementReports(SettlementListener listener, Callbacks callbacks) {
        this.listener = listener;
        this.executor = callbacks.serial();
    }

    void add(LeasedMessage message, DeliveryState state, MqException failure) {
        untold.add(new Report(message, state, failure));
    }

    /** Hands over all that was added, with one change of threads. */
    void flush() {
        if (!untold.isEmpty()) {
            List<Report> reports = untold;
            untold = new ArrayList<>();
            executor.execute(() -> tell(reports));
        }
    }

    private void tell(List<Report> reports) {
        telling = Thread.currentThread();
        for (Report report : reports) {
            try {
                listener.onSettled(report.message, report.state, report.failure);
            } catch (RuntimeException | Error e) {
                // The reports behind it have nothing to do with it.
                LOG.log(Level.WARNING, "A settlement listener failed with " + report.message, e);
            }
        }
        telling = null;
    }

    /** Runs a task when all is told. */
    void afterAll(Runnable task) {
        flush();
        executor.execute(task);
    }

    boolean isCurrent() {
        return telling == Thread.currentThread();
    }
}
