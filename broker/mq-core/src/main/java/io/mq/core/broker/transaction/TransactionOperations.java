package io.mq.core.broker.transaction;

import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.TransactionMemory;
import io.mq.core.broker.transaction.CommitProtocol.Outcome;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.state.transaction.TransactionRow;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The entry point for transactions. Thread-safe and non-blocking. */
public final class TransactionOperations {

    private final Shards shards;
    private final TransactionPlanner planner;
    private final OffsetGuard offsetGuard;
    private final CommitProtocol protocol;
    private final TransactionRecovery recovery;
    private final TransactionMonitor monitor;
    private final PreparedTransactions prepared;
    private final InstantSource clock;
    private final RandomGenerator random;

    /** Covers the requests that wait for another shard or for a seek. The journal counts only submitted commands. */
    private final TransactionMemory memory;

    /** Random, so that no other node and no later start uses the same attempt ids. */
    private final String attemptPrefix;

    private final AtomicLong attempts = new AtomicLong();

    /**
     * Recovery needs an id to fence, so this node lends one to each two-phase commit that has none. It reuses the
     * transactors, because the shards remember each of them.
     */
    private final Queue<RequestId> spareIds = new ConcurrentLinkedQueue<>();

    private record Attempt(String id, String user, String xid) {}

    /** @param queries builds listings, which take too long for the thread that applies commands */
    public TransactionOperations(
            Shards shards,
            TransactionPlanner planner,
            OffsetGuard offsetGuard,
            Appender appender,
            TransactionMemory memory,
            Executor queries,
            BrokerPlatform platform) {
        this(
                shards,
                planner,
                offsetGuard,
                new CommitProtocol(shards, appender, platform.clock(), CommitProtocol.Retries.TIMED),
                memory,
                queries,
                platform.clock(),
                platform.random());
    }

    TransactionOperations(
            Shards shards,
            TransactionPlanner planner,
            OffsetGuard offsetGuard,
            CommitProtocol protocol,
            TransactionMemory memory,
            Executor queries,
            InstantSource clock,
            RandomGenerator random) {
        this.shards = shards;
        this.memory = memory;
        this.planner = planner;
        this.offsetGuard = offsetGuard;
        this.protocol = protocol;
        this.recovery = new TransactionRecovery(shards, protocol);
        this.monitor = new TransactionMonitor(shards, clock);
        this.prepared = new PreparedTransactions(shards, protocol, monitor, queries);
        this.clock = clock;
        this.random = random;
        this.attemptPrefix = Long.toHexString(random.nextLong()) + "-";
    }

    public PreparedTransactions prepared() {
        return prepared;
    }

    public TransactionMonitor monitor() {
        return monitor;
    }

    /** Recovers interrupted transactions and looks for those in doubt. Call once a second, from one thread at a time. */
    public void step() {
        TransactionMonitor.Measurement measurement = monitor.startMeasurement();
        for (Shard shard : shards.all()) {
            monitor.countDroppedReplies(shard);
            for (TransactionRow row : shard.state().transactions().all()) {
                recovery.review(shard, row);
                measurement.add(shard, row);
            }
        }
        recovery.endStep();
        measurement.finish();
    }

    /** Commits all parts of a transaction, or none. */
    public CompletableFuture<TransactionReceipt> transact(String user, TransactionRequest request) {
        return run(user, "", request);
    }

    /** Checks and stores a transaction, which {@link PreparedTransactions#decide} completes. */
    public CompletableFuture<Void> prepare(String user, String xid, TransactionRequest request) {
        PreparedTransactions.requireValid(xid);
        return run(user, xid, request).thenAccept(receipt -> {});
    }

    /** Returns the outcome of a request. If the request has not taken effect, it never will. */
    public CompletableFuture<TransactionState> abort(String user, RequestId id) {
        return protocol.abort(id.scopedTo(user), user).thenApply(status -> TransactionState.of(status, false));
    }

    private CompletableFuture<TransactionReceipt> run(String user, String xid, TransactionRequest request) {
        Attempt attempt = new Attempt(attemptPrefix + attempts.incrementAndGet(), user, xid);
        CompletableFuture<Void> caughtUp = planner.needsCatchUp(request)
                ? withMemoryFor(attempt, request, shards::caughtUp)
                : CompletableFuture.completedFuture(null);
        return caughtUp.thenCompose(done -> planAndSubmit(attempt, request)).whenComplete((receipt, failure) -> {
            if (failure != null) {
                monitor.countFailure(request, failure);
            }
        });
    }

    private CompletableFuture<TransactionReceipt> planAndSubmit(Attempt attempt, TransactionRequest request) {
        String xid = attempt.xid;
        Optional<RequestId> id = request.id().map(given -> given.scopedTo(attempt.user));
        Instant now = Instant.ofEpochMilli(clock.millis());
        // Look for a duplicate first. Its parts may have become invalid, and a recreated topic may have moved its
        // coordinator.
        Optional<TransactionStatus> earlier = id.flatMap(protocol::findSuccess);
        if (earlier.isPresent()) {
            return protocol.finishEarlierAttempt(id.orElseThrow(), earlier.get())
                    .thenApply(outcome -> receipt(xid, outcome, List.of(), now));
        }
        TransactionPlan plan = planner.plan(request, now);
        if (!xid.isEmpty()) {
            prepared.requireUnused(xid, plan.coordinator());
        }
        boolean isOneCommand = plan.participants().isEmpty();
        Supplier<CompletableFuture<Outcome>> commit = () -> submit(attempt, id, plan, now);
        Supplier<CompletableFuture<Outcome>> guarded = request.offsets().isEmpty()
                ? commit
                : () -> offsetGuard.whenCommittable(request.offsets(), isOneCommand, commit);
        boolean mayWait = !isOneCommand
                || request.offsets().stream()
                        .anyMatch(offset -> offset.generation().isEmpty());
        return (mayWait ? withMemoryFor(attempt, request, guarded) : guarded.get())
                .thenApply(outcome -> receipt(xid, outcome, plan.stored(outcome.results()), now));
    }

    private <T> CompletableFuture<T> withMemoryFor(
            Attempt attempt, TransactionRequest request, Supplier<CompletableFuture<T>> step) {
        long bytes = request.heapBytes();
        try {
            memory.acquire(attempt.id, attempt.user, !attempt.xid.isEmpty(), bytes);
        } catch (BrokerException full) {
            return CompletableFuture.failedFuture(full);
        }
        return CompletableFuture.completedFuture(step)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> memory.release(attempt.id, attempt.user, bytes));
    }

    private CompletableFuture<Outcome> submit(
            Attempt attempt, Optional<RequestId> id, TransactionPlan plan, Instant now) {
        List<Integer> participants = plan.participants();
        if (id.isEmpty() && !participants.isEmpty()) {
            RequestId lent =
                    Objects.requireNonNullElseGet(spareIds.poll(), () -> new RequestId(random.nextLong() | 1, 1));
            return submit(attempt, Optional.of(lent), plan, now)
                    .whenComplete(
                            (outcome, failure) -> spareIds.add(new RequestId(lent.transactor(), lent.sequence() + 1)));
        }
        TransactionHeader header = new TransactionHeader(
                attempt.id,
                id.map(RequestId::transactor).orElse(TransactionHeader.NO_TRANSACTOR),
                id.map(RequestId::sequence).orElse(0L),
                attempt.xid,
                attempt.user,
                Optional.empty(),
                participants);
        return protocol.run(header, plan, now.toEpochMilli());
    }

    private TransactionReceipt receipt(
            String xid, Outcome outcome, List<TransactionReceipt.Stored> stored, Instant now) {
        TransactionState state = TransactionState.of(outcome.status(), false);
        if (state == TransactionState.ROLLED_BACK) {
            throw BrokerException.of(
                    Reason.TRANSACTION_ROLLED_BACK,
                    "the transaction was aborted or refused, and none of it took effect; run it again with a higher sequence number");
        }
        if (state == TransactionState.PREPARED && xid.isEmpty()) {
            throw Bounds.invalid(
                    "sequence", "belongs to a prepared transaction; use a higher number for each transaction");
        }
        if (!outcome.isDuplicate()) {
            monitor.count(outcome.status());
        }
        return new TransactionReceipt(outcome.isDuplicate(), stored, now);
    }
}
