package io.mq.jms.internal.context;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XASession;
import javax.transaction.xa.XAResource;

/** A context whose session takes part in XA transactions. */
public final class MqXaContext extends MqContext implements XAJMSContext {

    private final XAConnection xaConnection;

    /** Takes ownership of the connection. */
    public MqXaContext(XAConnection connection) {
        super(connection, SESSION_TRANSACTED);
        this.xaConnection = connection;
    }

    @Override
    Session openSession() throws JMSException {
        return xaConnection.createXASession();
    }

    @Override
    public JMSContext getContext() {
        return this;
    }

    @Override
    public XAResource getXAResource() {
        return ((XASession) Unchecked.call(this::session)).getXAResource();
    }
}
