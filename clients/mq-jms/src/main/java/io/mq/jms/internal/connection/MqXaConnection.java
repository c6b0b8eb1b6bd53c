package io.mq.jms.internal.connection;

import io.mq.jms.internal.client.Options;
import io.mq.jms.internal.session.Domain;
import io.mq.jms.internal.session.MqXaSession;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XASession;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicSession;

/** A connection that also creates XA sessions. A separate class, because pools test for {@link XAConnection}. */
public final class MqXaConnection extends MqConnection implements XAQueueConnection, XATopicConnection {
    private MqXaConnection(Options options, Domain domain) throws JMSException {
        super(options, domain);
    }

    public static MqXaConnection openXa(Options options, Domain domain) throws JMSException {
        return connect(new MqXaConnection(options, domain));
    }

    @Override
    public XASession createXASession() throws JMSException {
        return add(onClose -> new MqXaSession(scope, Domain.BOTH, onClose));
    }

    @Override
    public XAQueueSession createXAQueueSession() throws JMSException {
        return add(onClose -> new MqXaSession(scope, Domain.QUEUES, onClose));
    }

    @Override
    public XATopicSession createXATopicSession() throws JMSException {
        return add(onClose -> new MqXaSession(scope, Domain.TOPICS, onClose));
    }
}
