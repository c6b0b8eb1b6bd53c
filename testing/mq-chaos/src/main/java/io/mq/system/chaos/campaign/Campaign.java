package io.mq.system.chaos.campaign;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The run loop of every chaos campaign: start, run the rounds, finish, close everything and report. An instance runs
 * once, on one thread.
 */
public abstract class Campaign<R extends Report> {

    protected final int rounds;
    protected final long seed;
    protected final PrintStream progress;

    private final Deque<Closeable> resources = new ArrayDeque<>();
    private int roundsStarted;
    private int roundsCompleted;

    protected Campaign(int rounds, long seed, PrintStream progress) {
        this.rounds = rounds;
        this.seed = seed;
        this.progress = progress;
    }

    /** Runs the campaign. Its servers and clients are closed however it ends. */
    public final R run() throws Exception {
        try (Closeable _ = this::closeResources) {
            start();
            while (roundsStarted < rounds && !mustStop()) {
                runRound(++roundsStarted);
                roundsCompleted++;
            }
            if (!mustStop()) {
                finish();
            }
        } catch (Exception e) {
            if (!tryRecord(e)) {
                throw e;
            }
        }
        return report();
    }

    /** Starts the servers and clients that outlive a round, and passes each to {@link #closeAtEnd}. */
    protected abstract void start() throws Exception;

    /** Applies load, injects a fault and checks the result. Rounds are numbered from 1. */
    protected abstract void runRound(int number) throws Exception;

    /** Returns whether a finding ends the campaign without the remaining rounds and the final checks. */
    protected boolean mustStop() {
        return false;
    }

    /** Runs the final checks. */
    protected void finish() throws Exception {}

    /** Adds the failure that ended the campaign to the report, or returns false to let {@link #run} throw it. */
    protected boolean tryRecord(Exception failure) {
        return false;
    }

    /** Creates the report, after everything has been closed. */
    protected abstract R report();

    /** Registers a resource. Resources are closed in reverse order, so register servers before their clients. */
    protected final void closeAtEnd(Closeable resource) {
        resources.add(resource);
    }

    protected final int roundsStarted() {
        return roundsStarted;
    }

    protected final int roundsCompleted() {
        return roundsCompleted;
    }

    /** Nests a try statement for each resource, so that all are closed even if one fails. */
    private void closeResources() throws IOException {
        try (Closeable oldest = resources.poll()) {
            if (oldest != null) {
                closeResources();
            }
        }
    }
}
