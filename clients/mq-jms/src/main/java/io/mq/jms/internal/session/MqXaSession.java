package io.mq.jms.internal.session;

import io.mq.client.Transaction;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.destination.ConnectionScope;
import jakarta.jms.JMSException;
import jakarta.jms.QueueSession;
import jakarta.jms.TopicSession;
import jakarta.jms.TransactionInProgressException;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicSession;
import java.util.Optional;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;

/** A session whose work belongs to the current XA branch. Without a branch, it acknowledges automatically. */
public final class MqXaSession extends MqSession implements XAQueueSession, XATopicSession {
    private final BranchGuard guard = new BranchGuard(consumers()::resumeListeners);
    private final SessionXaResource resource;

    public MqXaSession(ConnectionScope scope, Domain domain, Consumer<MqSession> onClose) {
        super(scope, domain, AUTO_ACKNOWLEDGE, onClose);
        resource = new SessionXaResource(scope.shared(), scope.options(), guard);
    }

    @Override
    Optional<Transaction> transaction() {
        return guard.get();
    }

    @Override
    Runnable pinTransaction() {
        return guard.pin();
    }

    @Override
    public boolean isReusable() {
        return super.isReusable() && !guard.isFenced();
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }

    @Override
    public MqSession getSession() throws JMSException {
        requireOpen();
        return this;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        return getSession();
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        return getSession();
    }

    /** Fails when a send would fail after a timeout, because pooled-jms validates a session with this call. */
    @Override
    public boolean getTransacted() throws JMSException {
        JmsErrors.run(this::transaction);
        return super.getTransacted();
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        requireOpen();
        return SESSION_TRANSACTED;
    }

    @Override
    public void commit() throws JMSException {
        requireOpen();
        throw new TransactionInProgressException("an XA session cannot commit; use the transaction manager");
    }

    @Override
    public void rollback() throws JMSException {
        requireOpen();
        throw new TransactionInProgressException("an XA session cannot roll back; use the transaction manager");
    }
}
