package io.mq.client.internal.transaction;

import io.mq.client.MqException;
import javax.transaction.xa.XAException;

/** Creates {@link XAException}s, which have no constructor for both a code and a message. */
public final class XaErrors {

    private XaErrors() {}

    public static XAException of(int code, String message) {
        XAException error = new XAException(message);
        error.errorCode = code;
        return error;
    }

    static XAException of(int code, MqException cause) {
        XAException error = of(code, cause.getMessage());
        error.initCause(cause);
        return error;
    }

    /** Converts the failure of a branch, which has been rolled back unless its outcome is unknown. */
    static XAException ofBranch(MqException cause) {
        if (cause.isOutcomeUnknown()) {
            // Transaction managers take XAER_RMERR for a rollback.
            return of(XAException.XAER_RMFAIL, cause);
        }
        boolean isTimeout = cause.reason().equals(MqException.TRANSACTION_TIMEOUT);
        return of(isTimeout ? XAException.XA_RBTIMEOUT : XAException.XA_RBROLLBACK, cause);
    }
}
