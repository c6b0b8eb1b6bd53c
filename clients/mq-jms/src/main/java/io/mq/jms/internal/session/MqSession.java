package io.mq.jms.internal.session;

import io.mq.client.MqException;
import io.mq.client.Transaction;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.CurrentTransaction;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.consumer.Acknowledgements;
import io.mq.jms.internal.consumer.Consumers;
import io.mq.jms.internal.consumer.MqConsumer;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.destination.Subscription;
import io.mq.jms.internal.producer.MqProducer;
import io.mq.jms.internal.producer.Sender;
import io.mq.jms.internal.spi.ProviderSession;
import jakarta.jms.Destination;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.MessageListener;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A session's transaction and life cycle. It exists only in the client, so creating one needs no request. */
public class MqSession extends SessionFactories implements ProviderSession {
    private static final String NO_SESSION_LISTENER =
            "mq has no session listeners, which are optional; set the listener on a consumer, or use mq's resource adapter";

    private final int mode;
    private final Sender sender;
    private final Acknowledgements acknowledgements;
    private final Consumers consumers;
    private final Consumer<MqSession> onClose;

    /** Not the session itself, which an application may lock. */
    private final Object localLock = new Object();

    /** The local transaction, or null until it has work. */
    private Transaction local;

    private volatile boolean isClosed;

    public MqSession(ConnectionScope scope, Domain domain, int mode, Consumer<MqSession> onClose) {
        super(scope, domain);
        this.mode = mode;
        this.onClose = onClose;
        CurrentTransaction current = new CurrentTransaction() {
            @Override
            public Optional<Transaction> get() {
                return transaction();
            }

            @Override
            public Runnable pin() {
                return pinTransaction();
            }
        };
        sender = new Sender(scope, current);
        // The commit of an XA branch must not overtake earlier acknowledgements in the same message group.
        boolean blocks = scope.options().flag(Option.BLOCK_ON_ACKNOWLEDGE) || this instanceof MqXaSession;
        acknowledgements = new Acknowledgements(mode, current, scope.options().retryTimeout(), blocks);
        consumers = new Consumers(scope, acknowledgements);
    }

    /** Returns the transaction to which sends and deliveries belong now. */
    Optional<Transaction> transaction() {
        if (mode != SESSION_TRANSACTED) {
            return Optional.empty();
        }
        synchronized (localLock) {
            if (local == null) {
                local = scope.shared().client().transaction(Duration.ZERO);
            }
            return Optional.of(local);
        }
    }

    /** A local transaction needs no pin, because the next one begins as soon as it ends. */
    Runnable pinTransaction() {
        return () -> {};
    }

    /** Fails after a concurrent close, so that a commit never reports success for work that was rolled back. */
    private Optional<Transaction> takeLocal(String action) throws JMSException {
        if (!getTransacted()) {
            throw new IllegalStateException("the session is not transacted; create it with SESSION_TRANSACTED");
        }
        sender.awaitCompletions(action);
        synchronized (localLock) {
            requireOpen();
            Optional<Transaction> taken = Optional.ofNullable(local);
            local = null;
            return taken;
        }
    }

    @Override
    public void commit() throws JMSException {
        try {
            takeLocal("commit its own session").ifPresent(Transaction::commit);
        } catch (MqException e) {
            // The cause may be a deleted destination, which the next attempt should create again.
            scope.shared().known().clear();
            throw JmsErrors.ofCommit(e);
        } finally {
            consumers.resumeListeners();
        }
    }

    @Override
    public void rollback() throws JMSException {
        takeLocal("roll back its own session").ifPresent(Transaction::rollback);
        consumers.resumeListeners();
    }

    @Override
    public void acknowledge() throws JMSException {
        acknowledgements.acknowledge();
    }

    @Override
    public boolean isReusable() {
        return !isClosed && !scope.isLost();
    }

    @Override
    public void recover() throws JMSException {
        requireOpen();
        if (JmsErrors.call(this::transaction).isPresent()) {
            throw new IllegalStateException("a transacted session cannot recover; roll it back instead");
        }
        acknowledgements.recover();
    }

    @Override
    MqProducer producer(Destination destination) throws JMSException {
        requireOpen();
        // An XA session also counts as transacted before its branch starts.
        if (destination != null && getAcknowledgeMode() == SESSION_TRANSACTED) {
            scope.resolver().resolveForTransaction(MqDestination.from(destination));
        } else if (destination != null) {
            scope.resolver().resolve(MqDestination.from(destination));
        }
        return new MqProducer(sender, destination);
    }

    @Override
    MqConsumer consumer(Destination destination, String selector, Subscription subscription) throws JMSException {
        requireOpen();
        return consumers.create(destination, selector, subscription);
    }

    public Consumers consumers() {
        return consumers;
    }

    public Sender sender() {
        return sender;
    }

    @Override
    public boolean getTransacted() throws JMSException {
        return getAcknowledgeMode() == SESSION_TRANSACTED;
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        requireOpen();
        return mode;
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        requireOpen();
        return null;
    }

    @Override
    public void setMessageListener(MessageListener listener) throws JMSException {
        requireOpen();
        if (listener != null) {
            throw new JMSException(NO_SESSION_LISTENER);
        }
    }

    @Override
    public void run() {
        throw new JMSRuntimeException(NO_SESSION_LISTENER);
    }

    @Override
    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() throws JMSException {
        if (consumers.isListenerThread()) {
            throw new IllegalStateException("a MessageListener must not close its own session; use another thread");
        }
        sender.requireOutsideCallback("close its own session");
        consumers.endDeliveries();
        sender.close();
        synchronized (localLock) {
            isClosed = true;
            if (local != null) {
                local.close();
                local = null;
            }
        }
        acknowledgements.close();
        consumers.close();
        onClose.accept(this);
    }
}
