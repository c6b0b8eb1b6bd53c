package io.mq.core.broker.transaction;

import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand.Scope;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionResult;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.error.Attempts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.state.transaction.TransactionRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Commits a transaction in one shard with one command, and in several shards with a two-phase commit (presumed abort):
 *
 * <ol>
 *   <li>The participants prepare their parts.
 *   <li>The coordinator applies its part, and keeps a row with the decision. For XA it prepares, and decides later.
 *   <li>The participants apply the decision. Then the coordinator's row is removed.
 * </ol>
 *
 * <p>All progress is in the shards, so any node can continue after any step; see {@link TransactionRecovery}.
 * Thread-safe and non-blocking.
 */
final class CommitProtocol {

    private static final Logger LOG = System.getLogger(CommitProtocol.class.getName());

    /**
     * @param status the status of the request, which an earlier attempt may have determined
     * @param results the results of the shards that have confirmed, by shard number
     */
    record Outcome(TransactionStatus status, boolean isDuplicate, Map<Integer, TransactionResult> results) {}

    /** Repeats a step in one shard after a failure. */
    interface Retries {
        /** Outlasts an election, so that the client's next transaction does not overtake this one. */
        Retries TIMED = Attempts::of;

        CompletableFuture<TransactionResult> run(
                Supplier<CompletableFuture<TransactionResult>> step, Predicate<Throwable> isRetriable);
    }

    private final List<Shard> shards;
    private final Appender appender;
    private final InstantSource clock;
    private final Retries retries;

    CommitProtocol(Shards shards, Appender appender, InstantSource clock, Retries retries) {
        this.shards = shards.all();
        this.appender = appender;
        this.clock = clock;
        this.retries = retries;
    }

    /** Commits a transaction, or prepares it if it has an xid. The future fails if a shard refuses its part. */
    CompletableFuture<Outcome> run(TransactionHeader header, TransactionPlan plan, long now) {
        if (header.participants().isEmpty()) {
            return submitToCoordinator(header, plan, now).thenCompose(result -> conclude(header, plan, result));
        }
        TransactionHeader asParticipant = header.forParticipants(plan.coordinator());
        return inEach(
                        header.participants(),
                        shard -> acrossLeaderChange(
                                shard,
                                () -> shard.journal()
                                        .submit(new PrepareCommand(
                                                asParticipant, now, plan.parts().get(shard.number())))))
                // The coordinator never hears of this attempt, so its number stays usable for a retry.
                .exceptionallyCompose(failure -> failAfter(rollBackParticipants(header), failure))
                .thenCompose(votes -> votes.values().stream()
                        .flatMap(vote -> vote.refusal().stream())
                        .findFirst()
                        .map(refusal -> concludeAfterRefusal(header, plan, refusal))
                        .orElseGet(() -> acrossLeaderChange(
                                        shards.get(plan.coordinator()), () -> submitToCoordinator(header, plan, now))
                                .exceptionallyCompose(
                                        failure -> failAfter(resolve(asParticipant, header.participants()), failure))
                                .thenCompose(result -> conclude(header, plan, result))));
    }

    /**
     * Repeats a step that a leader change has refused. Giving up would nack the messages that other shards have
     * prepared, so the client's retry would fail. A step with an unknown outcome is not repeated, because a late copy of
     * a prepare could commit a second time. A lagging node gives up at once, so that the client tries another.
     */
    private CompletableFuture<TransactionResult> acrossLeaderChange(
            Shard shard, Supplier<CompletableFuture<TransactionResult>> step) {
        return retries.run(
                step,
                failure -> failure instanceof BrokerException refusal
                        && refusal.reason() == Reason.NOT_LEADER
                        && !shard.leadership().isLagging());
    }

    private CompletableFuture<TransactionResult> submitToCoordinator(
            TransactionHeader header, TransactionPlan plan, long now) {
        Shard coordinator = shards.get(plan.coordinator());
        TransactionParts parts = plan.parts().get(plan.coordinator());
        return header.xid().isEmpty()
                ? appender.transact(coordinator, new TransactCommand(header, now, parts))
                : coordinator.journal().submit(new PrepareCommand(header, now, parts));
    }

    /** A participant also refuses the retry of a committed transaction, whose leases are gone. So ask the coordinator. */
    private CompletableFuture<Outcome> concludeAfterRefusal(
            TransactionHeader header, TransactionPlan plan, BrokerException refusal) {
        return rollBackParticipants(header)
                .thenCompose(done -> fence(shards.get(plan.coordinator()), idOf(header), header.owner()))
                .thenCompose(status -> status == TransactionStatus.ROLLED_BACK
                        ? CompletableFuture.failedFuture(refusal)
                        : finishEarlierAttempt(idOf(header), status));
    }

    private CompletableFuture<Outcome> conclude(
            TransactionHeader header, TransactionPlan plan, TransactionResult result) {
        if (result.refusal().isPresent()) {
            return failAfter(rollBackParticipants(header), result.refusal().get());
        }
        if (result.isDuplicate()) {
            return rollBackParticipants(header)
                    .thenCompose(done -> finishEarlierAttempt(idOf(header), result.status()));
        }
        return finish(shards.get(plan.coordinator()), header, result.status()).thenApply(confirmed -> {
            Map<Integer, TransactionResult> results = new HashMap<>(confirmed);
            results.put(plan.coordinator(), result);
            return new Outcome(result.status(), false, results);
        });
    }

    /** Reports the outcome of an earlier attempt, after completing the steps that it left undone. */
    CompletableFuture<Outcome> finishEarlierAttempt(RequestId id, TransactionStatus status) {
        CompletableFuture<?>[] unfinished = shards.stream()
                .flatMap(shard -> shard.state().transactions().all().stream()
                        .filter(row -> row.header().transactor() == id.transactor()
                                && row.header().sequence() == id.sequence())
                        .map(row -> finish(shard, row.header(), row.status())))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(unfinished).thenApply(done -> new Outcome(status, true, Map.of()));
    }

    /** Returns the status of a request if this node's replicas show that it has taken effect. */
    Optional<TransactionStatus> findSuccess(RequestId id) {
        for (Shard shard : shards) {
            Optional<TransactionStatus> status = shard.state()
                    .transactors()
                    .statusOf(id.transactor(), id.sequence())
                    .filter(CommitProtocol::isSuccess);
            if (status.isPresent()) {
                return status;
            }
        }
        return Optional.empty();
    }

    private static boolean isSuccess(TransactionStatus status) {
        return status == TransactionStatus.COMMITTED || status == TransactionStatus.PREPARED;
    }

    /** Fences a request in every shard, because its id does not tell which shard is its coordinator. */
    CompletableFuture<TransactionStatus> abort(RequestId id, String user) {
        return findSuccess(id)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> inEach(shards.stream().map(Shard::number).toList(), shard -> fence(shard, id, user))
                        .thenApply(statuses -> combine(statuses.values())))
                .thenCompose(status -> finishEarlierAttempt(id, status))
                .thenApply(Outcome::status);
    }

    private static TransactionStatus combine(Collection<TransactionStatus> statuses) {
        return statuses.stream()
                .filter(CommitProtocol::isSuccess)
                .findAny()
                .orElse(
                        statuses.contains(TransactionStatus.SUPERSEDED)
                                ? TransactionStatus.SUPERSEDED
                                : TransactionStatus.ROLLED_BACK);
    }

    private CompletableFuture<TransactionStatus> fence(Shard shard, RequestId id, String user) {
        return shard.journal().submit(new AbortCommand(id.transactor(), id.sequence(), user, clock.millis()));
    }

    /** Decides a prepared XA transaction. The first decision stands, and the participants follow that one. */
    CompletableFuture<TransactionResult> decide(
            Shard coordinator, TransactionHeader header, boolean isCommit, boolean isForced) {
        return appender.decide(coordinator, new DecideCommand(header.id(), isCommit, isForced, clock.millis()))
                .thenCompose(
                        result -> finish(coordinator, header, result.status()).thenApply(confirmed -> result));
    }

    /**
     * Passes the coordinator's decision, if it has one, on to the participants. The future never fails, because the
     * decision is durable. Its map is empty unless all participants have confirmed.
     */
    CompletableFuture<Map<Integer, TransactionResult>> finish(
            Shard coordinator, TransactionHeader header, TransactionStatus status) {
        boolean isCommit = status == TransactionStatus.COMMITTED;
        if (header.participants().isEmpty() || (!isCommit && status != TransactionStatus.ROLLED_BACK)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return forward(coordinator, header, isCommit).exceptionally(CommitProtocol::leaveToRecovery);
    }

    /** Like {@link #finish} for a decided transaction, but fails unless all participants confirm. */
    CompletableFuture<Map<Integer, TransactionResult>> forward(
            Shard coordinator, TransactionHeader header, boolean isCommit) {
        return inEach(
                        header.participants(),
                        shard -> retries.run(() -> decideIn(shard, header, isCommit), failure -> true))
                .thenApply(confirmed -> {
                    var _ = coordinator.journal().submit(new ForgetTransactionCommand(header.id(), Scope.PARTICIPANTS));
                    return confirmed;
                });
    }

    /**
     * Decides in participants that have not learned the outcome. After the fence, the coordinator either has a row for this attempt or will never
     * have one. The status of the sequence number would not do, because another attempt may have committed under it.
     *
     * @param header the participants' header
     * @return the coordinator's decision, or {@code PREPARED} if it waits for a transaction manager
     */
    CompletableFuture<TransactionStatus> resolve(TransactionHeader header, List<Integer> participants) {
        Shard coordinator = shards.get(header.coordinator().orElseThrow());
        return fence(coordinator, idOf(header), header.owner())
                // Outside a view, the rows would appear to be missing while the replica installs a snapshot.
                .thenCompose(fenced -> coordinator
                        .journal()
                        .view(position -> coordinator.state().transactions().find(header.id())))
                .thenApply(row -> row.map(TransactionRow::status).orElse(TransactionStatus.ROLLED_BACK))
                .thenCompose(status -> inEach(
                                status == TransactionStatus.PREPARED ? List.of() : participants,
                                shard -> decideIn(shard, header, status == TransactionStatus.COMMITTED))
                        .thenApply(done -> status));
    }

    private CompletableFuture<?> rollBackParticipants(TransactionHeader header) {
        return inEach(header.participants(), shard -> decideIn(shard, header, false))
                .exceptionally(CommitProtocol::leaveToRecovery);
    }

    private CompletableFuture<TransactionResult> decideIn(
            Shard participant, TransactionHeader header, boolean isCommit) {
        return appender.decide(participant, new DecideCommand(header.id(), isCommit, false, clock.millis()));
    }

    private static Map<Integer, TransactionResult> leaveToRecovery(Throwable failure) {
        LOG.log(Level.DEBUG, "A participant will learn a transaction's outcome later", failure);
        return Map.of();
    }

    private static RequestId idOf(TransactionHeader header) {
        return new RequestId(header.transactor(), header.sequence());
    }

    private static <T> CompletableFuture<T> failAfter(CompletableFuture<?> cleanup, Throwable failure) {
        return cleanup.handle((done, alsoFailed) -> failure).thenCompose(CompletableFuture::failedFuture);
    }

    /** Runs a step in several shards at once, and waits for all of them even if one fails. */
    private <T> CompletableFuture<Map<Integer, T>> inEach(
            List<Integer> numbers, Function<Shard, CompletableFuture<T>> step) {
        Map<Integer, T> results = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(numbers.stream()
                        .map(number -> CompletableFuture.completedFuture(shards.get(number))
                                .thenCompose(step)
                                .thenAccept(result -> results.put(number, result)))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> results);
    }
}
