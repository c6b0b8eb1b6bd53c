package io.mq.core.broker.transaction;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.state.transaction.TransactionRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final LongAdder droppedReplies = new LongAdder();
    private volatile Unfinished unfinished = new Unfinished(0, 0, 0, Duration.ZERO, Optional.empty());

    /** By shard number, a time before which the local replica has applied every decision. */
    private final Map<Integer, Long> upToDateAt = new ConcurrentHashMap<>();

    /** The numbers of the shards with a barrier in flight. */
    private final Set<Integer> catchingUp = ConcurrentHashMap.newKeySet();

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

    void countFailure(TransactionRequest request, Throwable failure) {
        failed.increment();
        if (Failures.cause(failure) instanceof BrokerException refusal && refusal.reason() == Reason.TOPIC_NOT_FOUND) {
            String topic = refusal.metadata().get("topic");
            request.publishes().stream()
                    .filter(publish -> publish.topic().equals(topic) && Claim.isTemporaryName(topic))
                    .forEach(publish -> droppedReplies.add(publish.count()));
        }
    }

    /** Every replica drops a prepared reply, but only the leader counts it. */
    void countDroppedReplies(Shard shard) {
        long dropped = shard.state().transactions().takeDroppedReplies();
        if (shard.leadership().isLeading()) {
            droppedReplies.add(dropped);
        }
    }

    /** Returns the number of messages that were not stored because their temporary destination had been deleted. */
    public long droppedReplies() {
        return droppedReplies.sum();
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

    Measurement startMeasurement() {
        return new Measurement();
    }

    /** One pass over the rows of all shards. Confined to one thread. */
    final class Measurement {
        private final long now = clock.millis();

        /** Copied before any row is read, so that no row is older than its shard's time. */
        private final Map<Integer, Long> confirmedAt = Map.copyOf(upToDateAt);

        private final Set<String> prepared = new HashSet<>();
        private final Map<String, TransactionRow> inDoubt = new HashMap<>();
        private final Set<Integer> unconfirmedShards = new HashSet<>();
        private int heuristic;
        private long oldestAgeMillis;

        void add(Shard shard, TransactionRow row) {
            if (!row.isPrepared()) {
                heuristic += row.isHeuristic() ? 1 : 0;
                return;
            }
            prepared.add(row.id());
            long inDoubtAt = row.since() + IN_DOUBT_AFTER.toMillis();
            long preparedUntil = now;
            if (confirmedAt.getOrDefault(shard.number(), 0L) >= inDoubtAt && now >= inDoubtAt) {
                inDoubt.merge(row.id(), row, (one, other) -> one.header().isCoordinator() ? one : other);
            } else if (now >= inDoubtAt) {
                // A replica that is catching up has rows that were decided long ago.
                unconfirmedShards.add(shard.number());
                preparedUntil = inDoubtAt;
            }
            oldestAgeMillis = Math.max(oldestAgeMillis, preparedUntil - row.since());
        }

        void finish() {
            Optional<TransactionRow> oldest = inDoubt.values().stream()
                    .min(Comparator.comparingLong(TransactionRow::since).thenComparing(TransactionRow::id));
            Optional<String> problem = oldest.map(row -> describe(inDoubt.size(), row));
            if (!problem.equals(unfinished.problem)) {
                // Only the log names the xid, because every user who may describe the cluster sees the problem.
                String xid = oldest.map(row -> row.header().xid()).orElse("");
                LOG.log(
                        problem.isPresent() ? Level.WARNING : Level.INFO,
                        problem.orElse("No transaction is in doubt any more")
                                + (xid.isEmpty() ? "" : " (xid " + xid + ")"));
            }
            unfinished = new Unfinished(
                    prepared.size(), inDoubt.size(), heuristic, Duration.ofMillis(oldestAgeMillis), problem);
            unconfirmedShards.forEach(shard -> catchUp(shard, now));
        }
    }

    /** The next measurement tries again if the barrier fails. */
    private void catchUp(int shard, long now) {
        if (catchingUp.add(shard)) {
            var _ = shards.caughtUp(List.of(shards.all().get(shard)))
                    .thenRun(() -> upToDateAt.put(shard, now))
                    .whenComplete((done, failure) -> catchingUp.remove(shard));
        }
    }

    private static String describe(int count, TransactionRow oldest) {
        String summary = "%s since %s"
                .formatted(
                        count == 1
                                ? "1 transaction has been in doubt"
                                : count + " transactions are in doubt, the oldest",
                        Instant.ofEpochSecond(oldest.since() / 1000));
        return oldest.header().isCoordinator()
                ? summary + ": start its transaction manager, or see 'mq transaction list'"
                : summary + ": it ends when all its shards accept writes again, see 'mq cluster describe'";
    }
}
