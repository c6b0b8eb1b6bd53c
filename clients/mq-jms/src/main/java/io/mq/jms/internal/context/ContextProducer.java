package io.mq.jms.internal.context;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.MessageProducer;
import java.io.Serializable;
import java.util.Map;

/** A {@link JMSProducer}. It holds only options, and applies them to the context's classic producer for each send. */
final class ContextProducer extends MessageTemplate {

    private final MqContext context;
    private int deliveryMode = Message.DEFAULT_DELIVERY_MODE;
    private int priority = Message.DEFAULT_PRIORITY;
    private long timeToLiveMillis;
    private long deliveryDelayMillis;
    private boolean messageIdDisabled;
    private boolean timestampDisabled;
    private CompletionListener completionListener;

    ContextProducer(MqContext context) {
        this.context = context;
    }

    @Override
    public JMSProducer send(Destination destination, Message message) {
        if (message == null) {
            throw new MessageFormatRuntimeException("the message is null; create one with the JMSContext");
        }
        if (destination == null) {
            throw new InvalidDestinationRuntimeException("the destination is null, expected a Queue or a Topic");
        }
        try {
            MessageProducer producer = context.producer();
            applyTo(message);
            producer.setDisableMessageID(messageIdDisabled);
            producer.setDisableMessageTimestamp(timestampDisabled);
            producer.setDeliveryDelay(deliveryDelayMillis);
            if (completionListener == null) {
                producer.send(destination, message, deliveryMode, priority, timeToLiveMillis);
            } else {
                producer.send(destination, message, deliveryMode, priority, timeToLiveMillis, completionListener);
            }
        } catch (JMSException e) {
            throw Unchecked.of(e);
        }
        return this;
    }

    @Override
    public JMSProducer send(Destination destination, String body) {
        return send(destination, context.createTextMessage(body));
    }

    @Override
    public JMSProducer send(Destination destination, Map<String, Object> body) {
        MapMessage message = context.createMapMessage();
        if (body != null) {
            body.forEach((name, value) -> Unchecked.run(() -> message.setObject(name, value)));
        }
        return send(destination, message);
    }

    @Override
    public JMSProducer send(Destination destination, byte[] body) {
        BytesMessage message = context.createBytesMessage();
        if (body != null) {
            Unchecked.run(() -> message.writeBytes(body));
        }
        return send(destination, message);
    }

    @Override
    public JMSProducer send(Destination destination, Serializable body) {
        return send(destination, context.createObjectMessage(body));
    }

    @Override
    public JMSProducer setDeliveryMode(int deliveryMode) {
        if (deliveryMode != DeliveryMode.PERSISTENT && deliveryMode != DeliveryMode.NON_PERSISTENT) {
            throw new JMSRuntimeException(
                    "the delivery mode is " + deliveryMode + ", expected PERSISTENT or NON_PERSISTENT");
        }
        this.deliveryMode = deliveryMode;
        return this;
    }

    @Override
    public int getDeliveryMode() {
        return deliveryMode;
    }

    @Override
    public JMSProducer setPriority(int priority) {
        if (priority < 0 || priority > 9) {
            throw new JMSRuntimeException("the priority is " + priority + ", expected 0 to 9");
        }
        this.priority = priority;
        return this;
    }

    @Override
    public int getPriority() {
        return priority;
    }

    @Override
    public JMSProducer setTimeToLive(long timeToLiveMillis) {
        this.timeToLiveMillis = timeToLiveMillis;
        return this;
    }

    @Override
    public long getTimeToLive() {
        return timeToLiveMillis;
    }

    @Override
    public JMSProducer setDeliveryDelay(long deliveryDelayMillis) {
        this.deliveryDelayMillis = deliveryDelayMillis;
        return this;
    }

    @Override
    public long getDeliveryDelay() {
        return deliveryDelayMillis;
    }

    @Override
    public JMSProducer setDisableMessageID(boolean messageIdDisabled) {
        this.messageIdDisabled = messageIdDisabled;
        return this;
    }

    @Override
    public boolean getDisableMessageID() {
        return messageIdDisabled;
    }

    @Override
    public JMSProducer setDisableMessageTimestamp(boolean timestampDisabled) {
        this.timestampDisabled = timestampDisabled;
        return this;
    }

    @Override
    public boolean getDisableMessageTimestamp() {
        return timestampDisabled;
    }

    @Override
    public JMSProducer setAsync(CompletionListener completionListener) {
        this.completionListener = completionListener;
        return this;
    }

    @Override
    public CompletionListener getAsync() {
        return completionListener;
    }
}
