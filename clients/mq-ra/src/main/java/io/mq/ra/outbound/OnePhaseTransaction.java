package io.mq.ra.outbound;

import io.mq.jms.internal.spi.NamedXid;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.LocalTransactionException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Implements a pool's {@code LocalTransaction} level as an XA branch that commits in one phase. */
final class OnePhaseTransaction implements LocalTransaction {
    private final XAResource resource;

    /** Null between transactions. */
    private Xid xid;

    OnePhaseTransaction(XAResource resource) {
        this.resource = resource;
    }

    @Override
    public synchronized void begin() throws ResourceException {
        // Payara may begin the same transaction again.
        if (xid != null) {
            return;
        }
        try {
            Xid next = NamedXid.random();
            resource.start(next, XAResource.TMNOFLAGS);
            xid = next;
        } catch (XAException e) {
            throw new LocalTransactionException(e.getMessage(), e);
        }
    }

    @Override
    public void commit() throws ResourceException {
        complete(true);
    }

    @Override
    public void rollback() throws ResourceException {
        complete(false);
    }

    private synchronized void complete(boolean isCommit) throws ResourceException {
        if (xid == null) {
            return;
        }
        try {
            resource.end(xid, XAResource.TMSUCCESS);
            if (isCommit) {
                resource.commit(xid, true);
            } else {
                resource.rollback(xid);
            }
        } catch (XAException e) {
            throw new LocalTransactionException(e.getMessage(), e);
        } finally {
            xid = null;
        }
    }
}
