package io.mq.core.simulation;

import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionDescription;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.broker.transaction.TransactionState;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.simulation.model.ModelMessage;
import io.mq.core.simulation.model.ModelMessage.Presence;
import io.mq.core.simulation.model.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/** The clients that publish and ack in local transactions, and an XA transaction manager. */
final class TransactionClients {
    private static final String USER = "user";

    private final World world;
    private final Publishers publishers;
    private final QueueWorkers workers;
    private final Map<String, Work> prepared = new LinkedHashMap<>();
    /** The decisions that mq has not confirmed yet; true for a commit. */
    private final Map<String, Boolean> decisions = new HashMap<>();

    private final Set<String> completed = new HashSet<>();

    /** @param ids the deduplication ids of some drafts, and of further drafts that repeat them */
    private record Work(
            List<Publishers.Draft> drafts,
            Map<Publishers.Draft, DeduplicationId> ids,
            Optional<QueueWorkers.Lease> lease) {
        TransactionRequest toRequest(Optional<RequestId> id) {
            return new TransactionRequest(
                    id,
                    Stream.concat(drafts.stream(), ids.keySet().stream())
                            .distinct()
                            .map(draft -> new TransactionRequest.Publish(
                                    draft.topic().name(),
                                    OptionalInt.of(draft.partition()),
                                    List.of(),
                                    Optional.of(draft.batch()),
                                    draft.due(),
                                    Optional.ofNullable(ids.get(draft))))
                            .toList(),
                    lease.stream()
                            .map(held -> new TransactionRequest.Acks(
                                    held.group().topic().name(), held.group().name(), List.of(held.token())))
                            .toList(),
                    List.of());
        }

        void ended(Presence presence) {
            drafts.forEach(draft -> draft.setPresence(presence));
            if (presence != Presence.ABSENT) {
                lease.ifPresent(held -> held.group()
                        .acked(held.message(), presence == Presence.ACKNOWLEDGED && held.isAfterLastSeek()));
            }
        }
    }

    TransactionClients(World world, Publishers publishers, QueueWorkers workers) {
        this.world = world;
        this.publishers = publishers;
        this.workers = workers;
    }

    private Work newWork() {
        List<Publishers.Draft> drafts = List.of(publishers.draft(), publishers.draft());
        drafts.forEach(draft -> draft.messages().forEach(message -> message.joinTransaction(world.scenario.shards)));
        Map<Publishers.Draft, DeduplicationId> ids = new LinkedHashMap<>();
        if (world.scenario.uses(Feature.DEDUPLICATION, 50)) {
            Publishers.Draft first = drafts.get(0);
            ids.put(first, publishers.newId().orElseThrow());
            ids.put(publishers.forbiddenIn(first.topic(), first.partition()), ids.get(first));
        }
        return new Work(drafts, ids, workers.takeOrReceive());
    }

    void transact() {
        commit(newWork());
    }

    void publish(Publishers.Draft draft) {
        draft.messages().forEach(message -> message.joinTransaction(world.scenario.shards));
        commit(new Work(List.of(draft), Map.of(), Optional.empty()));
    }

    private void commit(Work work) {
        RequestId id = new RequestId(world.nextId(), 1);
        Reply<?> reply = world.call(
                "transact " + work, broker -> broker.transactions().transact(USER, work.toRequest(Optional.of(id))));
        Presence presence = reply.presence();
        if (!reply.isOk()) {
            presence = world.call("abort", broker -> broker.transactions().abort(USER, id))
                    .toOptional()
                    .map(state -> state == TransactionState.COMMITTED ? Presence.ACKNOWLEDGED : Presence.ABSENT)
                    .orElse(presence);
        }
        work.ended(presence);
    }

    void prepare() {
        Work work = newWork();
        String xid = "xid-" + world.nextId();
        work.ended(Presence.ABSENT);
        work.lease.ifPresent(held -> held.group().mayRollBack(held.message()));
        Reply<?> reply = world.call(
                "prepare " + xid + " " + work,
                broker -> broker.transactions().prepare(USER, xid, work.toRequest(Optional.empty())));
        if (reply.isOk()) {
            prepared.put(xid, work);
            work.drafts.forEach(draft -> draft.messages().forEach(ModelMessage::prepared));
            if (world.scenario.chance(40)) {
                tryDecide(xid);
            }
        }
    }

    void decideOne() {
        world.scenario.anyOf(List.copyOf(prepared.keySet())).ifPresent(this::tryDecide);
    }

    /** A power cut may separate the shards' steps. The decision then stays in doubt until a later attempt. */
    private void tryDecide(String xid) {
        boolean isCommit = decisionFor(xid);
        if (isCommit) {
            prepared.get(xid).ended(Presence.UNKNOWN);
        }
        if (world.scenario.shards > 1 && world.scenario.chance(40)) {
            world.machine.cutPowerAfterCommands(world.scenario.oneOf(0, 1, 1, 1, 2));
        }
        Reply<?> reply = world.call(
                (isCommit ? "commit " : "roll back ") + xid,
                broker -> broker.transactions().prepared().decide(xid, isCommit, false, owner -> {}));
        if (reply.isOk() || reply.failedWith(Reason.TRANSACTION_NOT_FOUND)) {
            complete(xid);
        }
    }

    private boolean decisionFor(String xid) {
        return decisions.computeIfAbsent(xid, undecided -> prepared.containsKey(xid) && world.scenario.chance(55));
    }

    private void decide(String xid) {
        boolean isCommit = decisionFor(xid);
        world.insist(
                (isCommit ? "commit " : "roll back ") + xid,
                broker -> broker.transactions().prepared().decide(xid, isCommit, false, owner -> {}),
                Reason.TRANSACTION_NOT_FOUND);
        complete(xid);
    }

    private void complete(String xid) {
        Work work = prepared.remove(xid);
        completed.add(xid);
        if (decisions.remove(xid)) {
            work.ended(Presence.ACKNOWLEDGED);
        } else if (work != null) {
            work.lease.ifPresent(workers::checkRevoked);
        }
    }

    /** Compares mq's prepared transactions with the transaction manager's, as that does after a broken connection. */
    void reconnect() {
        if (!decisions.isEmpty() && world.scenario.chance(70)) {
            // This lets mq's own recovery finish an interrupted decision.
            world.sleep(2_500);
        }
        world.machine
                .call(broker -> broker.transactions().prepared().list(owner -> true, topic -> true))
                .toOptional()
                .ifPresent(listed -> {
                    List<String> xids =
                            listed.stream().map(TransactionDescription::xid).toList();
                    xids.forEach(xid -> Violation.require(
                            !completed.contains(xid), "a decided transaction is prepared again", xid));
                    prepared.keySet()
                            .forEach(xid -> Violation.require(
                                    xids.contains(xid) || decisions.containsKey(xid),
                                    "a prepared transaction is lost",
                                    xid));
                });
    }

    /** Decides all transactions, and rolls back those whose preparation was never confirmed. */
    void decideAll() {
        List.copyOf(prepared.keySet()).forEach(this::decide);
        world.insist(
                        "list transactions",
                        broker -> broker.transactions().prepared().list(owner -> true, topic -> true))
                .forEach(transaction -> decide(transaction.xid()));
    }

    /** Gives up the transactions, which a restored node may not know. */
    void restart() {
        prepared.clear();
        decisions.clear();
        completed.clear();
    }
}
