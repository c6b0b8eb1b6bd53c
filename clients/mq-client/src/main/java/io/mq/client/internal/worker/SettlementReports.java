package io.mq.client.internal.worker;

import io.mq.client.DeliveryState;
import io.mq.client.LeasedMessage;
import io.mq.client.MqException;
import io.mq.client.QueueWorker;
import io.mq.client.SettlementListener;
import io.mq.client.internal.connection.Callbacks;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Delivers settlement results to the {@link SettlementListener}, in order. Confined to the event loop, except for
 * {@link #isCurrent}.
 */
final class SettlementReports {

    private static final Logger LOG = System.getLogger(QueueWorker.class.getName());

    private record Report(LeasedMessage message, DeliveryState state, MqException failure) {}

    private final SettlementListener listener;
    private final Executor executor;
    private List<Report> pending = new ArrayList<>();
    private volatile Thread reportingThread;

    SettlementReports(SettlementListener listener, Callbacks callbacks) {
        this.listener = listener;
        this.executor = callbacks.serial();
    }

    void add(LeasedMessage message, DeliveryState state, MqException failure) {
        pending.add(new Report(message, state, failure));
    }

    /** Passes all queued results to the callback executor as a single task, to save thread switches. */
    void flush() {
        if (!pending.isEmpty()) {
            List<Report> reports = pending;
            pending = new ArrayList<>();
            executor.execute(() -> report(reports));
        }
    }

    private void report(List<Report> reports) {
        reportingThread = Thread.currentThread();
        for (Report report : reports) {
            try {
                listener.onSettled(report.message, report.state, report.failure);
            } catch (RuntimeException | Error e) {
                // Log the failure and continue, so that the remaining results are still reported.
                LOG.log(Level.WARNING, "A settlement listener failed on " + report.message, e);
            }
        }
        reportingThread = null;
    }

    /** Runs the task after all queued results have been reported. */
    void afterAll(Runnable task) {
        flush();
        executor.execute(task);
    }

    boolean isCurrent() {
        return reportingThread == Thread.currentThread();
    }
}
