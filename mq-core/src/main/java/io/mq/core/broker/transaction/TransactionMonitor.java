package io.mq.core.broker.transaction;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.TransactionStatus;
import io.mq.core.state.TransactionRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Counts transactions, and reports those in doubt to the health check and the log. Thread-safe. */
public final class TransactionMonitor {

    private static final Logger LOG = System.getLogger(TransactionMonitor.class.getName());

    /** A transaction manager normally decides within milliseconds, and restarts within this time. */
    private static final Duration IN_DOUBT_AFTER = Duration.ofMinutes(1);

    /**
     * The unfinished transactions of the whole cluster, according to this node's replicas.
     *
     * @param inDoubt those that have been prepared for a minute or more
     * @param heuristic the forced outcomes that have not been forgotten
     * @param problem the text for the operator, if any transaction is in doubt
     */
    public record Unfinished(int prepared, int inDoubt, int heuristic, Duration oldestAge, Optional<String> problem) {}

    private final Shards shards;
    private final InstantSource clock;
    private final LongAdder committed = new LongAdder();
    private final LongAdder rolledBack = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile Unfinished unfinished = new Unfinished(0, 0, 0, Duration.ZERO, Optional.empty());

    TransactionMonitor(Shards shards, InstantSource clock) {
        this.shards = shards;
        this.clock = clock;
    }

    void count(TransactionStatus status) {
        if (status == TransactionStatus.COMMITTED) {
            committed.increment();
        } else if (status == TransactionStatus.ROLLED_BACK) {
            rolledBack.increment();
        }
    }

    void countFailure() {
        failed.increment();
    }

    public long committed() {
        return committed.sum();
    }

    /** Returns the number of prepared transactions that were rolled back through this node. */
    public long rolledBack() {
        return rolledBack.sum();
    }

    /** Returns the number of requests to commit or prepare that ended with an error. */
    public long failed() {
        return failed.sum();
    }

    /** Returns the last measurement, which is about a second old at most. */
    public Unfinished unfinished() {
        return unfinished;
    }

    synchronized void measure() {
        Map<String, TransactionRow> prepared = new HashMap<>();
        int heuristic = 0;
        for (Shard shard : shards.all()) {
            for (TransactionRow row : shard.state().transactions().all()) {
                if (row.isPrepared()) {
                    prepared.merge(row.id(), row, (one, other) -> one.header().isCoordinator() ? one : other);
                } else if (row.isHeuristic()) {
                    heuristic++;
                }
            }
        }
        long now = clock.millis();
        int inDoubt = (int) prepared.values().stream()
                .filter(row -> now - row.since() >= IN_DOUBT_AFTER.toMillis())
                .count();
        Optional<TransactionRow> oldest = prepared.values().stream()
                .min(Comparator.comparingLong(TransactionRow::since).thenComparing(TransactionRow::id));
        Optional<String> problem = oldest.filter(row -> inDoubt > 0).map(row -> describe(inDoubt, row));
        if (!problem.equals(unfinished.problem)) {
            LOG.log(
                    problem.isPresent() ? Level.WARNING : Level.INFO,
                    problem.orElse("No transaction is in doubt any more"));
        }
        Duration oldestAge = Duration.ofMillis(
                Math.max(0, now - oldest.map(TransactionRow::since).orElse(now)));
        unfinished = new Unfinished(prepared.size(), inDoubt, heuristic, oldestAge, problem);
    }

    private static String describe(int count, TransactionRow oldest) {
        String summary = "%s since %s"
                .formatted(
                        count == 1
                                ? "1 transaction has been in doubt"
                                : count + " transactions are in doubt, the oldest",
                        Instant.ofEpochSecond(oldest.since() / 1000));
        return oldest.header().isCoordinator()
                ? "%s (xid %s): start its transaction manager, or see 'mq transaction list'"
                        .formatted(summary, oldest.header().xid())
                : summary + ": it ends when all its shards accept writes again, see 'mq cluster describe'";
    }
}
