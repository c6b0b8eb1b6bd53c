package io.mq.core.broker.tier;

import io.mq.core.broker.maintenance.BrokerMaintenance;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A periodic task of tiered storage. Its failure is a health problem until it succeeds again. Retries back off, so that
 * a failing store costs few requests and disk reads.
 */
final class TierTask implements Runnable {

    private static final Logger LOG = System.getLogger(TierTask.class.getName());

    /** The most runs to skip after a failure. The limit is low, because the disk keeps filling in the meantime. */
    private static final int PAUSE_RUNS_MAX = 16;

    private final String consequence;
    private final BrokerMaintenance.Task task;
    private final BooleanSupplier isStopping;
    private int pauseRuns;
    private int skippedRuns;
    private volatile Optional<String> problem = Optional.empty();

    /** @param consequence the effect of a failure, used as the prefix of the problem message */
    TierTask(String consequence, BrokerMaintenance.Task task, BooleanSupplier isStopping) {
        this.consequence = consequence;
        this.task = task;
        this.isStopping = isStopping;
    }

    @Override
    public void run() {
        if (skippedRuns++ < pauseRuns) {
            return;
        }
        skippedRuns = 0;
        try {
            task.run();
            problem.ifPresent(text -> LOG.log(Level.INFO, "Resolved: {0}", consequence));
            problem = Optional.empty();
            pauseRuns = 0;
        } catch (IOException | RuntimeException e) {
            String text = consequence + ": " + (e instanceof IOException ? e.getMessage() : e.toString());
            if (problem.isEmpty() && !isStopping.getAsBoolean()) {
                LOG.log(Level.WARNING, text, e instanceof IOException ? null : e);
            }
            problem = Optional.of(text);
            pauseRuns = Math.min(PAUSE_RUNS_MAX, 2 * pauseRuns + 1);
        }
    }

    /** Thread-safe. */
    Optional<String> problem() {
        return problem;
    }
}
