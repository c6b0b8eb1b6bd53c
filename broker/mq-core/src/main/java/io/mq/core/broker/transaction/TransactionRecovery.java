package io.mq.core.broker.transaction;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.task.BackgroundTask;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Completes the two-phase commits that a failed node has left behind, in the shards that this node leads. Every step is
 * safe even if that node is only slow, or if two nodes believe that they lead.
 */
final class TransactionRecovery {

    private static final Logger LOG = System.getLogger(TransactionRecovery.class.getName());

    /** The steps for which a participant waits. Recovery rolls a slow transaction back, so this outlasts an election. */
    static final int PARTICIPANT_STEPS = 10;

    /** The steps for which a decision waits. Passing it on twice is harmless, so this only avoids needless commands. */
    private static final int DECISION_STEPS = 1;

    /** Keeps a large recovery from filling the journals' memory. */
    private static final int RUNNING_MAX = 256;

    private record Key(int shard, String id) {
        @Override
        public String toString() {
            return "transaction " + id + " in shard " + shard;
        }
    }

    private record Due(Key key, Shard shard, TransactionRow row) {}

    private final Shards shards;
    private final CommitProtocol protocol;
    private final BackgroundTask task;
    private final List<Due> due = new ArrayList<>();
    private final Set<Key> running = ConcurrentHashMap.newKeySet();

    /** The steps for which each row has waited. Counting steps avoids comparing the clocks of two nodes. */
    private Map<Key, Integer> waited = Map.of();

    /** Replaces {@link #waited} at the end of the step. */
    private Map<Key, Integer> waiting = new HashMap<>();

    TransactionRecovery(Shards shards, CommitProtocol protocol) {
        this.shards = shards;
        this.protocol = protocol;
        this.task = shards.tasks().add("an interrupted transaction cannot be finished");
    }

    /** Must be called for every row once a second, by one thread at a time, followed by {@link #endStep}. */
    void review(Shard shard, TransactionRow row) {
        if (!needsRecovery(row)) {
            return;
        }
        Key key = new Key(shard.number(), row.id());
        int steps = waited.getOrDefault(key, 0);
        waiting.put(key, steps + 1);
        boolean isDue = row.header().isCoordinator()
                ? steps >= DECISION_STEPS
                : steps >= PARTICIPANT_STEPS || isSequenceUsed(row.header());
        if (isDue && shard.leadership().isLeading() && !running.contains(key)) {
            due.add(new Due(key, shard, row));
        }
    }

    /** Starts with the rows that have waited longest, so that rows that keep failing cannot starve the others. */
    void endStep() {
        due.sort(Comparator.comparingInt(each -> -waiting.get(each.key)));
        for (Due next : due) {
            if (running.size() < RUNNING_MAX && running.add(next.key)) {
                waiting.merge(next.key, PARTICIPANT_STEPS, Math::min);
                var _ = task.track(next.key, () -> recover(next.shard, next.row))
                        .whenComplete((done, failure) -> running.remove(next.key));
            }
        }
        due.clear();
        waited = waiting;
        waiting = new HashMap<>();
    }

    /** Once the coordinator has a row, its leader is responsible for the participants. */
    private boolean needsRecovery(TransactionRow row) {
        return row.header()
                .coordinator()
                .map(number -> shards.all()
                        .get(number)
                        .state()
                        .transactions()
                        .find(row.id())
                        .filter(found -> !found.header().participants().isEmpty())
                        .isEmpty())
                .orElseGet(
                        () -> !row.isPrepared() && !row.header().participants().isEmpty());
    }

    /**
     * Returns whether the coordinator has used up the attempt's sequence number, typically because the client has
     * retried or aborted through another node. The outcome is then fixed, so waiting would only keep the messages held.
     */
    private boolean isSequenceUsed(TransactionHeader participant) {
        return shards.all()
                .get(participant.coordinator().orElseThrow())
                .state()
                .transactors()
                .statusOf(participant.transactor(), participant.sequence())
                .isPresent();
    }

    private CompletableFuture<Void> recover(Shard shard, TransactionRow row) {
        if (!row.header().isCoordinator()) {
            return protocol.resolve(row.header(), List.of(shard.number()))
                    .thenAccept(status -> log(shard, row, status));
        }
        return protocol.forward(shard, row.header(), row.status() == TransactionStatus.COMMITTED)
                .thenAccept(confirmed -> log(shard, row, row.status()));
    }

    private static void log(Shard shard, TransactionRow row, TransactionStatus status) {
        LOG.log(
                Level.INFO,
                "Shard {0} has recovered the interrupted transaction {1}: {2}",
                shard.number(),
                row.header().xid().isEmpty() ? row.id() : row.header().xid(),
                status);
    }
}
