package io.mq.jms.internal.context;

import jakarta.jms.JMSConsumer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;

/** A {@link JMSConsumer} over a classic consumer, which must also be a {@link BodyReceiver}. */
final class ContextConsumer implements JMSConsumer {

    /** Shows each message to the context first, so that the listener can acknowledge through the context. */
    private record Tracking(MqContext context, MessageListener listener) implements MessageListener {
        @Override
        public void onMessage(Message message) {
            listener.onMessage(context.delivered(message));
        }
    }

    private final MqContext context;
    private final MessageConsumer consumer;

    ContextConsumer(MqContext context, MessageConsumer consumer) {
        this.context = context;
        this.consumer = consumer;
    }

    @Override
    public String getMessageSelector() {
        return Unchecked.call(() -> consumer.getMessageSelector());
    }

    @Override
    public MessageListener getMessageListener() {
        return Unchecked.call(consumer::getMessageListener) instanceof Tracking tracking ? tracking.listener() : null;
    }

    @Override
    public void setMessageListener(MessageListener listener) {
        Unchecked.run(() -> consumer.setMessageListener(listener == null ? null : new Tracking(context, listener)));
    }

    @Override
    public Message receive() {
        return context.delivered(Unchecked.call(() -> consumer.receive()));
    }

    @Override
    public Message receive(long timeoutMillis) {
        return context.delivered(Unchecked.call(() -> consumer.receive(timeoutMillis)));
    }

    @Override
    public Message receiveNoWait() {
        return context.delivered(Unchecked.call(() -> consumer.receiveNoWait()));
    }

    @Override
    public <T> T receiveBody(Class<T> type) {
        return receiveBody(type, 0);
    }

    @Override
    public <T> T receiveBody(Class<T> type, long timeoutMillis) {
        return Unchecked.call(() -> {
        Message message = context.delivered(((BodyReceiver) consumer).receiveWithBody(type, timeoutMillis));
        return message == null ? null : BodyReceiver.bodyOf(message, type);
        });
    }

    @Override
    public <T> T receiveBodyNoWait(Class<T> type) {
        return receiveBody(type, -1);
    }

    @Override
    public void close() {
        Unchecked.run(() -> consumer.close());
    }
}
