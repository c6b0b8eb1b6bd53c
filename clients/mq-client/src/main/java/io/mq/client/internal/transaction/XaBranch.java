package io.mq.client.internal.transaction;

import io.mq.client.MqException;
import java.util.Optional;
import javax.transaction.xa.XAException;

/** A branch of an XA transaction that this client has started, with its associations. Thread-safe. */
public final class XaBranch {

    /** Held during the prepare, the one-phase commit and the rollback of the buffered work. */
    final Object completion = new Object();

    private final BranchId id;
    private final PendingTransaction work;

    /** The number of resources that are associated with the branch and not suspended. */
    private int associations;

    /** Whether the prepare or the one-phase commit has begun. */
    private boolean isSubmitted;

    XaBranch(BranchId id, PendingTransaction work) {
        this.id = id;
        this.work = work;
    }

    public BranchId id() {
        return id;
    }

    public PendingTransaction work() {
        return work;
    }

    public synchronized void associate() throws XAException {
        requireNotSubmitted();
        requireNotRolledBack();
        associations++;
    }

    public synchronized void dissociate() {
        associations--;
    }

    public void requireNotRolledBack() throws XAException {
        Optional<MqException> failure = work.failure();
        if (failure.isPresent()) {
            throw XaErrors.ofBranch(failure.get());
        }
    }

    synchronized void markSubmitted() throws XAException {
        requireNotSubmitted();
        if (associations > 0) {
            throw XaErrors.of(XAException.XAER_PROTO, "branch " + id + " is still active; call end first");
        }
        isSubmitted = true;
    }

    synchronized boolean isSubmitted() {
        return isSubmitted;
    }

    private void requireNotSubmitted() throws XAException {
        if (isSubmitted) {
            throw XaErrors.of(
                    XAException.XAER_PROTO,
                    "branch " + id + " is already prepared; commit it in two phases or roll it back");
        }
    }
}
