package io.mq.ra.connection;

import jakarta.jms.JMSException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * An XA resource for recovery, whose calls wait until the broker answers. If a scan failed, Payara would continue and
 * delete its commit decisions. Each call has its own session, so closing the pool's connection cannot fail it either.
 */
public final class RecoveryXaResource extends RetryingXaResource {
    private final ConnectionSettings settings;

    private interface Call<T> {
        T on(XAResource resource) throws XAException;
    }

    public RecoveryXaResource(ConnectionSettings settings) {
        this.settings = settings.forRecovery();
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return retry(resource -> resource.recover(flags), code -> code != XAException.XAER_INVAL);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        complete(resource -> resource.forget(xid));
    }

    @Override
    void complete(Completion completion) throws XAException {
        AtomicInteger attempts = new AtomicInteger();
        try {
            retry(
                    resource -> {
                        attempts.incrementAndGet();
                        completion.on(resource);
                        return null;
                    },
                    code -> code == XAException.XA_RETRY || code == XAException.XAER_RMFAIL);
        } catch (XAException e) {
            // If a retry finds no branch, an earlier attempt has succeeded.
            if (e.errorCode != XAException.XAER_NOTA || attempts.get() == 1) {
                throw e;
            }
        }
    }

    private <T> T retry(Call<T> call, IntPredicate isRetriable) throws XAException {
        OutageLogger outage = new OutageLogger("transaction recovery at " + settings);
        while (true) {
            try (PhysicalSession session = PhysicalSession.open(settings, true)) {
                T result = call.on(session.xaResource());
                outage.end();
                return result;
            } catch (XAException e) {
                if (!isRetriable.test(e.errorCode)) {
                    throw e;
                }
                outage.report(e);
            } catch (JMSException | RuntimeException e) {
                outage.report(e);
            }
            try {
                Thread.sleep(OutageLogger.RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failure(XAException.XAER_RMFAIL, "recovery was interrupted while it waited for " + settings);
            }
        }
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        throw onlyForRecovery();
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        throw onlyForRecovery();
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        throw onlyForRecovery();
    }

    private static XAException onlyForRecovery() {
        return failure(XAException.XAER_PROTO, "this resource only recovers; get a connection from the factory");
    }

    private static XAException failure(int code, String message) {
        XAException failure = new XAException(message);
        failure.errorCode = code;
        return failure;
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other instanceof RecoveryXaResource that && settings.equals(that.settings);
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }
}
