package io.mq.client.internal.transaction;

import io.mq.client.MqException;
import io.mq.client.MqXaResource;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.DecideTransactionRequest.Decision;
import io.mq.proto.ForgetTransactionRequest;
import io.mq.proto.ListTransactionsRequest;
import io.mq.proto.ListTransactionsResponse;
import io.mq.proto.TransactionState;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A client's XA branches and their completion. Any of the client's resources can complete a branch. Once it is prepared,
 * any client of the same user can.
 *
 * <p>Thread-safe. A branch's work is submitted and rolled back under its {@link XaBranch#completion} lock, so a rollback
 * from the transaction manager's timeout thread cannot overtake a prepare.
 */
public final class ResourceManager {

    private static final Logger LOG = System.getLogger(MqXaResource.class.getName());

    /** Far more decisions than can be in progress when an outage begins. */
    private static final int UNCONFIRMED_MAX = 10_000;

    /**
     * The decisions that were sent without a response, oldest first. If a repeat finds no transaction, the decision has
     * worked. All clients share the set, because a transaction manager may repeat a decision on a new connection.
     */
    private static final Set<Sent> UNCONFIRMED = Collections.synchronizedSet(new LinkedHashSet<>());

    private final Transactions transactions;
    private final TransactionCalls calls;
    private final Executor cleanup;
    private final Map<BranchId, XaBranch> branches = new ConcurrentHashMap<>();

    private record Sent(BranchId id, Decision decision) {}

    public ResourceManager(Transactions transactions) {
        this.transactions = transactions;
        this.calls = transactions.calls;
        this.cleanup = transactions.connection.callbacks().pooled(1);
    }

    public XaBranch begin(BranchId id, Duration timeout) throws XAException {
        XaBranch branch;
        try {
            branch = new XaBranch(id, transactions.begin(timeout));
        } catch (MqException e) {
            throw XaErrors.of(XAException.XAER_RMFAIL, e);
        }
        if (branches.putIfAbsent(id, branch) != null) {
            branch.work().tryRollBack();
            throw XaErrors.of(XAException.XAER_DUPID, "branch " + id + " already exists; use TMJOIN to join it");
        }
        return branch;
    }

    public XaBranch require(BranchId id) throws XAException {
        XaBranch branch = branches.get(id);
        if (branch == null) {
            throw XaErrors.of(XAException.XAER_NOTA, "branch " + id + " is complete, or this client did not start it");
        }
        return branch;
    }

    public boolean isComplete(BranchId id) {
        return !branches.containsKey(id);
    }

    public int prepare(BranchId id) throws XAException {
        XaBranch branch = require(id);
        synchronized (branch.completion) {
            branch.markSubmitted();
            try {
                if (branch.work().prepare(id.toString())) {
                    return XAResource.XA_OK;
                }
                branches.remove(id);
                return XAResource.XA_RDONLY;
            } catch (MqException e) {
                if (e.isOutcomeUnknown()) {
                    cleanup.execute(() -> rollBackEventually(id));
                } else {
                    branches.remove(id);
                }
                throw XaErrors.ofBranch(e);
            }
        }
    }

    /** A branch that gave no vote cannot commit, and its transaction manager may never call it again. */
    private void rollBackEventually(BranchId id) {
        while (branches.containsKey(id)) {
            try {
                decide(id, Decision.ROLLBACK);
            } catch (XAException e) {
                if (e.errorCode != XAException.XA_RETRY) {
                    Level level = e.errorCode == XAException.XAER_NOTA ? Level.DEBUG : Level.WARNING;
                    LOG.log(
                            level,
                            "Branch {0} may be in doubt; check ''mq transaction list'': {1}",
                            id,
                            e.getMessage());
                    return;
                }
            }
        }
    }

    public void commitOnePhase(BranchId id) throws XAException {
        XaBranch branch = require(id);
        synchronized (branch.completion) {
            branch.markSubmitted();
            try {
                branch.work().commit();
            } catch (MqException e) {
                throw XaErrors.ofBranch(e);
            } finally {
                branches.remove(id);
            }
        }
    }

    public void commitPrepared(BranchId id) throws XAException {
        XaBranch branch = branches.get(id);
        if (branch != null && !branch.isSubmitted()) {
            throw XaErrors.of(
                    XAException.XAER_PROTO, "branch " + id + " is not prepared; prepare it or commit it in one phase");
        }
        decide(id, Decision.COMMIT);
    }

    public void rollBack(BranchId id) throws XAException {
        XaBranch branch = branches.get(id);
        if (branch != null) {
            synchronized (branch.completion) {
                if (branch.work().tryRollBack() && branch.work().unresolved().isEmpty()) {
                    branches.remove(id);
                    return;
                }
            }
        }
        decide(id, Decision.ROLLBACK);
    }

    private void decide(BranchId id, Decision decision) throws XAException {
        XaBranch branch = branches.get(id);
        DecideTransactionRequest.Builder request =
                DecideTransactionRequest.newBuilder().setXid(id.toString()).setDecision(decision);
        if (branch != null && decision == Decision.ROLLBACK) {
            branch.work().unresolved().ifPresent(request::setPrepareId);
        }
        TransactionState wanted = decision == Decision.COMMIT
                ? TransactionState.TRANSACTION_COMMITTED
                : TransactionState.TRANSACTION_ROLLED_BACK;
        Sent sent = new Sent(id, decision);
        TransactionState outcome;
        try {
            outcome = calls.retrying(() -> send(sent, request.build()));
        } catch (MqException e) {
            if (!e.reason().equals(Reasons.TRANSACTION_NOT_FOUND)) {
                // Payara repeats a decision only after XA_RETRY.
                throw XaErrors.of(
                        TransactionCalls.isWorthRepeating(e) ? XAException.XA_RETRY : XAException.XAER_RMFAIL, e);
            }
            if (!UNCONFIRMED.contains(sent)) {
                branches.remove(id);
                throw XaErrors.of(XAException.XAER_NOTA, e);
            }
            outcome = wanted;
        }
        UNCONFIRMED.remove(sent);
        branches.remove(id);
        boolean isCommitted = outcome == TransactionState.TRANSACTION_COMMITTED
                || outcome == TransactionState.TRANSACTION_HEURISTIC_COMMIT;
        if (branch != null && !isCommitted) {
            branch.work().rolledBackOnServer();
        }
        if (outcome != wanted) {
            throw XaErrors.of(
                    isCommitted ? XAException.XA_HEURCOM : XAException.XA_HEURRB,
                    "branch %s was %s by an operator or another client"
                            .formatted(id, isCommitted ? "committed" : "rolled back"));
        }
    }

    private TransactionState send(Sent sent, DecideTransactionRequest request) {
        try {
            return calls.call(MessageQueueServiceGrpc.getDecideTransactionMethod(), request)
                    .getState();
        } catch (MqException e) {
            if (e.isOutcomeUnknown()) {
                rememberUnconfirmed(sent);
            }
            throw e;
        }
    }

    private static void rememberUnconfirmed(Sent sent) {
        synchronized (UNCONFIRMED) {
            if (UNCONFIRMED.add(sent) && UNCONFIRMED.size() > UNCONFIRMED_MAX) {
                UNCONFIRMED.remove(UNCONFIRMED.iterator().next());
            }
        }
    }

    public void forget(BranchId id) throws XAException {
        ForgetTransactionRequest request =
                ForgetTransactionRequest.newBuilder().setXid(id.toString()).build();
        try {
            calls.retrying(() -> calls.call(MessageQueueServiceGrpc.getForgetTransactionMethod(), request));
        } catch (MqException e) {
            int code = switch (e.reason()) {
                case Reasons.TRANSACTION_NOT_FOUND -> XAException.XAER_NOTA;
                case Reasons.TRANSACTION_UNDECIDED -> XAException.XAER_PROTO;
                default -> XAException.XAER_RMFAIL;
            };
            throw XaErrors.of(code, e);
        }
    }

    public Xid[] recover() throws XAException {
        List<Xid> found = new ArrayList<>();
        String token = "";
        do {
            ListTransactionsResponse page = fetchPage(
                    ListTransactionsRequest.newBuilder().setPageToken(token).build());
            page.getTransactionsList()
                    .forEach(listed -> BranchId.parse(listed.getXid()).ifPresent(found::add));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return found.toArray(Xid[]::new);
    }

    /** Fails during an outage, because a transaction manager may scan all its resources on one thread. */
    private ListTransactionsResponse fetchPage(ListTransactionsRequest request) throws XAException {
        try {
            return calls.retrying(() -> calls.call(MessageQueueServiceGrpc.getListTransactionsMethod(), request));
        } catch (MqException e) {
            throw XaErrors.of(XAException.XAER_RMFAIL, e);
        }
    }
}
