package io.mq.ra.connection;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An XA resource that repeats a commit or rollback while the broker is away. */
abstract class RetryingXaResource implements XAResource {

    interface Completion {
        void on(XAResource resource) throws XAException;
    }

    /** Runs the completion until it succeeds, or a further attempt is pointless. */
    abstract void complete(Completion completion) throws XAException;

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        complete(resource -> resource.commit(xid, onePhase));
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        complete(resource -> resource.rollback(xid));
    }
}
