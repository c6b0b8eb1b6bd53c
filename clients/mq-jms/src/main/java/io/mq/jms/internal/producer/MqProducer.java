package io.mq.jms.internal.producer;

import io.mq.jms.internal.client.JmsErrors;
import jakarta.jms.CompletionListener;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueSender;
import jakarta.jms.Topic;
import jakarta.jms.TopicPublisher;

/** A producer for queues and topics. It holds only settings, so creating one costs nothing. */
public final class MqProducer implements QueueSender, TopicPublisher {
    private final Sender sender;

    /** Null if each send names its destination. */
    private final Destination destination;

    private int deliveryMode = Message.DEFAULT_DELIVERY_MODE;
    private int priority = Message.DEFAULT_PRIORITY;
    private long timeToLive = Message.DEFAULT_TIME_TO_LIVE;
    private long deliveryDelay = Message.DEFAULT_DELIVERY_DELAY;
    private boolean isIdDisabled;
    private boolean isTimestampDisabled;
    private volatile boolean isClosed;

    public MqProducer(Sender sender, Destination destination) {
        this.sender = sender;
        this.destination = destination;
    }

    @Override
    public void send(Message message) throws JMSException {
        send(message, deliveryMode, priority, timeToLive);
    }

    @Override
    public void send(Message message, int deliveryMode, int priority, long timeToLive) throws JMSException {
        sender.send(own(), message, options(deliveryMode, priority, timeToLive), null);
    }

    @Override
    public void send(Destination to, Message message) throws JMSException {
        send(to, message, deliveryMode, priority, timeToLive);
    }

    @Override
    public void send(Destination to, Message message, int deliveryMode, int priority, long timeToLive)
            throws JMSException {
        sender.send(given(to), message, options(deliveryMode, priority, timeToLive), null);
    }

    @Override
    public void send(Message message, CompletionListener listener) throws JMSException {
        send(message, deliveryMode, priority, timeToLive, listener);
    }

    @Override
    public void send(Message message, int deliveryMode, int priority, long timeToLive, CompletionListener listener)
            throws JMSException {
        sender.send(own(), message, options(deliveryMode, priority, timeToLive), required(listener));
    }

    @Override
    public void send(Destination to, Message message, CompletionListener listener) throws JMSException {
        send(to, message, deliveryMode, priority, timeToLive, listener);
    }

    @Override
    public void send(
            Destination to,
            Message message,
            int deliveryMode,
            int priority,
            long timeToLive,
            CompletionListener listener)
            throws JMSException {
        sender.send(given(to), message, options(deliveryMode, priority, timeToLive), required(listener));
    }

    @Override
    public void send(Queue queue, Message message) throws JMSException {
        send((Destination) queue, message);
    }

    @Override
    public void send(Queue queue, Message message, int deliveryMode, int priority, long timeToLive)
            throws JMSException {
        send((Destination) queue, message, deliveryMode, priority, timeToLive);
    }

    @Override
    public void publish(Message message) throws JMSException {
        send(message);
    }

    @Override
    public void publish(Message message, int deliveryMode, int priority, long timeToLive) throws JMSException {
        send(message, deliveryMode, priority, timeToLive);
    }

    @Override
    public void publish(Topic topic, Message message) throws JMSException {
        send(topic, message);
    }

    @Override
    public void publish(Topic topic, Message message, int deliveryMode, int priority, long timeToLive)
            throws JMSException {
        send(topic, message, deliveryMode, priority, timeToLive);
    }

    private Destination own() throws JMSException {
        if (getDestination() == null) {
            throw new UnsupportedOperationException("the producer has no destination; pass one to send");
        }
        return destination;
    }

    private Destination given(Destination to) throws JMSException {
        if (getDestination() != null) {
            throw new UnsupportedOperationException(
                    "the producer has a fixed destination; create it with null to name one in each send");
        }
        return to;
    }

    private static CompletionListener required(CompletionListener listener) {
        if (listener == null) {
            throw new IllegalArgumentException("the CompletionListener is null; omit it to send synchronously");
        }
        return listener;
    }

    private SendOptions options(int deliveryMode, int priority, long timeToLive) {
        return new SendOptions(deliveryMode, priority, timeToLive, deliveryDelay, !isIdDisabled, !isTimestampDisabled);
    }

    @Override
    public Destination getDestination() throws JMSException {
        requireOpen();
        return destination;
    }

    @Override
    public Queue getQueue() throws JMSException {
        return (Queue) getDestination();
    }

    @Override
    public Topic getTopic() throws JMSException {
        return (Topic) getDestination();
    }

    @Override
    public int getDeliveryMode() throws JMSException {
        requireOpen();
        return deliveryMode;
    }

    @Override
    public void setDeliveryMode(int mode) throws JMSException {
        requireOpen();
        deliveryMode = SendOptions.checkDeliveryMode(mode);
    }

    @Override
    public int getPriority() throws JMSException {
        requireOpen();
        return priority;
    }

    @Override
    public void setPriority(int value) throws JMSException {
        requireOpen();
        priority = SendOptions.checkPriority(value);
    }

    @Override
    public long getTimeToLive() throws JMSException {
        requireOpen();
        return timeToLive;
    }

    @Override
    public void setTimeToLive(long millis) throws JMSException {
        requireOpen();
        timeToLive = millis;
    }

    @Override
    public long getDeliveryDelay() throws JMSException {
        requireOpen();
        return deliveryDelay;
    }

    @Override
    public void setDeliveryDelay(long millis) throws JMSException {
        requireOpen();
        deliveryDelay = SendOptions.checkDelay(millis);
    }

    @Override
    public boolean getDisableMessageID() throws JMSException {
        requireOpen();
        return isIdDisabled;
    }

    @Override
    public void setDisableMessageID(boolean value) throws JMSException {
        requireOpen();
        isIdDisabled = value;
    }

    @Override
    public boolean getDisableMessageTimestamp() throws JMSException {
        requireOpen();
        return isTimestampDisabled;
    }

    @Override
    public void setDisableMessageTimestamp(boolean value) throws JMSException {
        requireOpen();
        isTimestampDisabled = value;
    }

    @Override
    public void close() throws JMSException {
        sender.awaitCompletions("close its own producer");
        isClosed = true;
    }

    private void requireOpen() throws JMSException {
        if (isClosed || sender.isClosed()) {
            throw JmsErrors.closed("producer");
        }
    }
}
