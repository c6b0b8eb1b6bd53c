package io.mq.jms.internal.session;

import io.mq.client.MqXaResource;
import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.client.SharedClient;
import jakarta.jms.JMSException;
import java.util.HexFormat;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The client's XA resource, kept usable after its connection has closed: a transaction manager may complete a branch
 * later. A branch that is not prepared exists only in the client, so it keeps the client open.
 */
final class SessionXaResource implements XAResource {
    private final SharedClient shared;
    private final Options options;
    private final MqXaResource resource;
    private final BranchGuard guard;

    private interface Call<T> {
        T apply(XAResource resource) throws XAException;
    }

    SessionXaResource(SharedClient shared, Options options, BranchGuard guard) {
        this.shared = shared;
        this.options = options;
        this.guard = guard;
        resource = shared.client().xaResource();
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        synchronized (resource) {
            resource.start(xid, flags);
            guard.started(key(xid), resource.transaction().orElseThrow());
        }
        shared.retainFor(key(xid));
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        synchronized (resource) {
            if (xid != null && (flags == TMSUCCESS || flags == TMFAIL || flags == TMSUSPEND)) {
                guard.ending(key(xid), flags);
            }
            resource.end(xid, flags);
        }
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return complete(xid, open -> open.prepare(xid));
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        complete(xid, open -> {
            open.commit(xid, onePhase);
            return null;
        });
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        complete(xid, open -> {
            open.rollback(xid);
            return null;
        });
    }

    @Override
    public void forget(Xid xid) throws XAException {
        call(open -> {
            open.forget(xid);
            return null;
        });
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return call(open -> open.recover(flags));
    }

    private <T> T complete(Xid xid, Call<T> call) throws XAException {
        try {
            T result = call(call);
            shared.releaseFor(key(xid));
            return result;
        } catch (XAException e) {
            if (e.errorCode != XAException.XAER_PROTO && e.errorCode != XAException.XAER_INVAL) {
                // The cause may be a deleted destination, which the next attempt should create again.
                shared.known().clear();
                shared.releaseFor(key(xid));
            }
            throw e;
        }
    }

    private <T> T call(Call<T> call) throws XAException {
        SharedClient open;
        try {
            open = shared.tryRetain() ? shared : SharedClient.acquire(options);
        } catch (JMSException e) {
            throw (XAException) new XAException(XAException.XAER_RMFAIL).initCause(e);
        }
        try {
            return call.apply(open == shared ? resource : open.client().xaResource());
        } finally {
            open.release();
        }
    }

    /** An {@link Xid} need not implement {@code equals}. */
    private static String key(Xid xid) {
        HexFormat hex = HexFormat.of();
        return xid.getFormatId() + ":" + hex.formatHex(xid.getGlobalTransactionId()) + ":"
                + hex.formatHex(xid.getBranchQualifier());
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other instanceof SessionXaResource that && shared == that.shared;
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return resource.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return resource.setTransactionTimeout(seconds);
    }
}
