package io.mq.ra.connection;

import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A session's XA resource as the container sees it. Beans and pools use the same class, so that they can share a branch. */
public class SessionXaResource extends RetryingXaResource {
    /** Payara pauses for a minute after {@code XA_RETRY}, which is much longer than a restart or a failover takes. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final XAResource delegate;

    public SessionXaResource(PhysicalSession session) {
        this.delegate = session.xaResource();
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        delegate.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        try {
            delegate.end(xid, flags);
        } catch (XAException e) {
            // Payara ends joined sessions after the rollback, and would log this each time. A commit reports it again.
            if (flags == TMSUSPEND || e.errorCode < XAException.XA_RBBASE || e.errorCode > XAException.XA_RBEND) {
                throw e;
            }
        }
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return delegate.prepare(xid);
    }

    /** Needs no pause, because each attempt waits for the broker. */
    @Override
    void complete(Completion completion) throws XAException {
        long start = System.nanoTime();
        while (true) {
            try {
                completion.on(delegate);
                return;
            } catch (XAException e) {
                if (e.errorCode != XAException.XA_RETRY
                        || System.nanoTime() - start > RETRY_NANOS
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void forget(Xid xid) throws XAException {
        delegate.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return delegate.recover(flags);
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return other instanceof SessionXaResource that && delegate.isSameRM(that.delegate);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return delegate.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return delegate.setTransactionTimeout(seconds);
    }
}
