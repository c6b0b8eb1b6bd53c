package io.mq.jms.internal.context;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;

/**
 * What {@link jakarta.jms.JMSConsumer#receiveBody} needs from a {@link jakarta.jms.MessageConsumer} beyond the classic
 * API: to check a message before it is acknowledged.
 */
public interface BodyReceiver {

    /**
     * Receives the next message. If the session acknowledges automatically and {@link #bodyOf} refuses the message,
     * this method throws that exception, and the message remains the next one without counting as redelivered.
     *
     * @param timeoutMillis 0 to wait indefinitely, or negative not to wait
     * @return null if no message arrived
     */
    Message receiveWithBody(Class<?> type, long timeoutMillis) throws JMSException;

    /** @throws MessageFormatException if the message has no body of this type */
    static <T> T bodyOf(Message message, Class<T> type) throws JMSException {
        T body = message.getBody(type);
        if (body == null) {
            throw new MessageFormatException("the message has no body; use receive() instead of receiveBody()");
        }
        return body;
    }
}
