package io.mq.jms.internal.consumer;

import io.mq.client.MqException;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.consumer.MessageReader.Delivery;
import io.mq.jms.internal.destination.Source;
import io.mq.jms.internal.spi.ProviderConsumer;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueReceiver;
import jakarta.jms.Topic;
import jakarta.jms.TopicSubscriber;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A consumer of a queue or subscription. A receive call waits in the caller's thread, with no thread in between. */
public final class MqConsumer implements QueueReceiver, TopicSubscriber, ProviderConsumer {
    private static final Logger LOG = System.getLogger(MqConsumer.class.getName());

    private static final long NO_WAIT = -1;

    /** Decades, and still safe to add to {@link System#nanoTime}. */
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

    /** Even a shorter receive waits this long for the previous acknowledgement, or a slow disk would hide messages. */
    private static final Duration ACKNOWLEDGEMENT_WAIT = Duration.ofSeconds(2);

    private final Consumers session;
    private final DeliveryMonitor monitor;
    private final Acknowledgements acknowledgements;
    private final String selector;
    private final boolean noLocal;
    private volatile Source source;
    private volatile MessageReader reader;
    private volatile MessageListener listener;

    /** Whether the source has never been polled, so that another one can replace it. */
    private volatile boolean isSourceUnused;

    /** Set when deliveries end. A listener that is still running may use the consumer until it is closed. */
    private volatile boolean isClosing;

    private volatile boolean isClosed;

    /** The session's resumption count when a transaction last refused a message. Confined to the listener thread. */
    private long pausedAt = -1;

    private final Object sourceLock = new Object();

    /** Whether another consumer has taken over the source. Guarded by {@link #sourceLock}. */
    private boolean hasSuccessor;

    private interface Handover<T> {
        T apply(Delivery delivery) throws JMSException;
    }

    MqConsumer(Consumers session, Source source, boolean isSourceUnused, String selector, boolean noLocal) {
        this.session = session;
        this.isSourceUnused = isSourceUnused;
        this.selector = selector;
        this.noLocal = noLocal;
        monitor = session.monitor;
        acknowledgements = session.acknowledgements;
        attach(source);
    }

    private void attach(Source next) {
        source = next;
        reader = new MessageReader(
                next,
                session.scope.decoder(),
                acknowledgements,
                session.scope.options().clock());
    }

    /** Atomikos joins its branch only in the receive call, so the branch's closed consumers were unknown until now. */
    private void continueClosedConsumer() throws JMSException {
        synchronized (sourceLock) {
            isSourceUnused = false;
            if (!isClosing) {
                ClosedConsumers.takeOver(session, source.destination(), selector)
                        .ifPresent(reopened -> {
                            source.close();
                            attach(reopened);
                        });
            }
        }
    }

    @Override
    public Message receive() throws JMSException {
        return receive(0);
    }

    @Override
    public Message receive(long timeoutMillis) throws JMSException {
        return handOver(timeoutMillis, this::consume);
    }

    @Override
    public Message receiveNoWait() throws JMSException {
        return receive(NO_WAIT);
    }

    @Override
    public <T> T receiveBody(Class<T> type, long timeoutMillis) throws JMSException {
        Runnable unpin = acknowledgements.pinTransaction();
        try {
            if (!JmsErrors.call(acknowledgements::isAutomatic)) {
                Message message = receive(timeoutMillis);
                return message == null ? null : bodyOf(message, type);
            }
            return handOver(timeoutMillis, delivery -> {
                T body = bodyOf(delivery.message(), type);
                consume(delivery);
                return body;
            });
        } finally {
            unpin.run();
        }
    }

    private static <T> T bodyOf(Message message, Class<T> type) throws JMSException {
        T body = message.getBody(type);
        if (body == null) {
            throw new MessageFormatException("the message has no body; use receive() instead of receiveBody()");
        }
        return body;
    }

    @Override
    public Pending take(long timeoutMillis) throws JMSException {
        return handOver(timeoutMillis, Taken::new);
    }

    private final class Taken implements Pending {
        private final Delivery delivery;
        private boolean isDecided;

        Taken(Delivery delivery) {
            this.delivery = delivery;
        }

        @Override
        public Message message() {
            return delivery.message();
        }

        @Override
        public void consume() throws JMSException {
            try {
                JmsErrors.run(() -> MqConsumer.this.consume(delivery));
                isDecided = true;
            } finally {
                release();
            }
        }

        @Override
        public void recordFailure(Throwable failure) {
            delivery.leased().recordFailure(failure);
        }

        @Override
        public void release() {
            if (!isDecided) {
                isDecided = true;
                returnToBroker(delivery);
            }
        }
    }

    private Message consume(Delivery delivery) {
        acknowledgements.delivering(source.receiver(), delivery.leased());
        acknowledgements.delivered(true);
        return delivery.message();
    }

    /** A message that a transaction has refused must not stay here, where it would overtake those that roll back. */
    private void returnToBroker(Delivery delivery) {
        reader.putBack(delivery);
        reader.releaseAll();
    }

    /** Waits for a message. If the handover fails, the message is not consumed. */
    private <T> T handOver(long timeoutMillis, Handover<T> handover) throws JMSException {
        if (getMessageListener() != null) {
            throw new IllegalStateException("the consumer has a MessageListener; remove it before calling receive");
        }
        Delivery delivery = null;
        Runnable unpin = acknowledgements.pinTransaction();
        monitor.enterReceive(this);
        try {
            if (isSourceUnused) {
                continueClosedConsumer();
            }
            delivery = awaitDelivery(timeoutMillis);
            return delivery == null ? null : handover.apply(delivery);
        } catch (JMSException e) {
            // A message whose body has the wrong type stays the next one.
            if (delivery != null) {
                reader.putBack(delivery);
            }
            throw e;
        } catch (InterruptedException | RuntimeException e) {
            if (delivery != null) {
                returnToBroker(delivery);
            }
            throw JmsErrors.of(e);
        } finally {
            unpin.run();
            monitor.exitReceive(this);
        }
    }

    private Delivery awaitDelivery(long timeoutMillis) throws InterruptedException {
        long nanos = timeoutMillis == 0
                ? FOREVER_NANOS
                : Math.min(FOREVER_NANOS, TimeUnit.MILLISECONDS.toNanos(Math.max(0, timeoutMillis)));
        long deadline = System.nanoTime() + nanos;
        if (!monitor.await(
                session.previousAcknowledgedOr(this::isClosing), Math.max(nanos, ACKNOWLEDGEMENT_WAIT.toNanos()))) {
            return null;
        }
        while (monitor.await(() -> isClosing || mayReceive(), deadline - System.nanoTime()) && !isClosing) {
            long changes = monitor.changes();
            Delivery delivery = reader.next(() -> source.receiver()
                    .poll(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())), this::mayReceive));
            if (!mayReceive()) {
                // The poll may have asked for messages after the stop had released the prefetched ones.
                if (delivery != null) {
                    reader.putBack(delivery);
                }
                reader.releaseAll();
            } else if (delivery != null) {
                return delivery;
            } else if (Thread.interrupted()) {
                throw new InterruptedException();
            } else if (monitor.changes() == changes) {
                return null;
            }
        }
        return null;
    }

    /** A listener keeps the full services of its connection while {@code stop} or {@code close} waits for it. */
    private boolean mayReceive() {
        return monitor.isStarted() || Consumers.isListenerOf(session.scope);
    }

    /** Passes one message to the listener, and returns false if there is none. Runs on the listener thread. */
    boolean tryDispatch() {
        MessageListener current = listener;
        long resumptions = session.resumptions.get();
        if (current == null || pausedAt == resumptions || !monitor.tryEnterListener(this)) {
            return false;
        }
        Delivery delivery = null;
        Runnable unpin = acknowledgements.pinTransaction();
        try {
            delivery = reader.next(source.receiver()::pollBuffered);
            if (delivery != null) {
                acknowledgements.delivering(source.receiver(), delivery.leased());
                acknowledgements.delivered(tryCall(current, delivery));
            }
            return delivery != null;
        } catch (MqException | java.lang.IllegalStateException e) {
            // Without a message, the receiver has stopped, which its source has reported.
            if (delivery != null) {
                returnToBroker(delivery);
                pausedAt = resumptions;
                session.scope.report(e);
            }
            return false;
        } finally {
            unpin.run();
            monitor.exitListener();
        }
    }

    private static boolean tryCall(MessageListener listener, Delivery delivery) {
        try {
            listener.onMessage(delivery.message());
            return true;
        } catch (Throwable e) { // Whatever a listener throws, the session's other listeners still need this thread.
            LOG.log(Level.WARNING, "A MessageListener failed on " + delivery.leased(), e);
            delivery.leased().recordFailure(e);
            return false;
        }
    }

    @Override
    public void setMessageListener(MessageListener next) throws JMSException {
        MessageListener previous = getMessageListener();
        listener = next;
        if (next != null) {
            isSourceUnused = false;
            source.receiver().onAvailable(Runnable::run, monitor::signal);
            session.startListening();
        } else if (previous != null) {
            releasePrefetched();
        }
    }

    @Override
    public MessageListener getMessageListener() throws JMSException {
        requireOpen();
        return listener;
    }

    @Override
    public String getMessageSelector() throws JMSException {
        requireOpen();
        return selector.isEmpty() ? null : selector;
    }

    @Override
    public Queue getQueue() throws JMSException {
        requireOpen();
        return (Queue) source.destination();
    }

    @Override
    public Topic getTopic() throws JMSException {
        requireOpen();
        return (Topic) source.destination();
    }

    @Override
    public boolean getNoLocal() throws JMSException {
        requireOpen();
        return noLocal;
    }

    private void requireOpen() throws JMSException {
        if (isClosed) {
            throw JmsErrors.closed("consumer");
        }
    }

    boolean isClosing() {
        return isClosing;
    }

    void releasePrefetched() {
        reader.releaseAll();
    }

    /** Wakes a blocked receive call, and waits for it or for a running listener. */
    void endDeliveries() {
        synchronized (sourceLock) {
            if (!isClosing) {
                isClosing = true;
                monitor.signal();
                source.receiver().close();
            }
        }
        if (!session.isListenerThread()) {
            monitor.awaitIdle(this);
        }
    }

    @Override
    public void close() {
        endDeliveries();
        synchronized (sourceLock) {
            if (hasSuccessor) {
                return;
            }
            boolean wasOpen = !isClosed;
            isClosed = true;
            reader.releaseAll();
            source.close();
            if (wasOpen) {
                ClosedConsumers.add(session, this, source, selector);
            }
        }
    }

    /** Reopens the source of this closed consumer for a new consumer of the given session. */
    boolean tryPassSourceTo(Consumers next) throws JMSException {
        synchronized (sourceLock) {
            if (hasSuccessor) {
                return false;
            }
            hasSuccessor = next.scope.sources().tryReopen(source);
            return hasSuccessor;
        }
    }
}
