package io.mq.jms.internal.message;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.Enumeration;

/** Copies the body, properties and correlation id of another provider's message through the standard interfaces. */
final class ForeignMessages {

    private static final int CHUNK_BYTES = 8192;

    private ForeignMessages() {}

    static MqMessage copyContent(Message source) throws JMSException {
        MqMessage copy = copyBody(source);
        for (Enumeration<?> names = source.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            // Some providers list header fields among the properties.
            if (!Wire.isReserved(name) && !ForeignProperties.isInternal(name)) {
                Object value = source.getObjectProperty(name);
                ValueType type = ValueType.of(value);
                copy.setObjectProperty(name, type.isPropertyType() ? value : type.format(value));
            }
        }
        copy.setJMSCorrelationID(source.getJMSCorrelationID());
        if (copy.getJMSCorrelationID() == null) {
            copy.setJMSCorrelationIDAsBytes(correlationBytes(source));
        }
        return copy;
    }

    /** Artemis does not return a binary correlation id as a string. */
    private static byte[] correlationBytes(Message source) throws JMSException {
        try {
            return source.getJMSCorrelationIDAsBytes();
        } catch (UnsupportedOperationException optional) {
            return null;
        }
    }

    private static MqMessage copyBody(Message source) throws JMSException {
        return switch (source) {
            case TextMessage text -> new MqTextMessage(text.getText());
            case BytesMessage bytes -> copyBytes(bytes);
            case MapMessage map -> copyMap(map);
            case StreamMessage stream -> copyStream(stream);
            case ObjectMessage object -> {
                MqObjectMessage copy = new MqObjectMessage();
                copy.setObject(object.getObject());
                yield copy;
            }
            // Through the standard interfaces, ActiveMQ's BlobMessage seems to have no body.
            case Message other
            when other.getClass().getName().endsWith("BlobMessage") ->
                throw new MessageFormatException("mq does not support a BlobMessage; send its URL or its bytes");
            default -> new MqMessage();
        };
    }

    private static MqMessage copyBytes(BytesMessage source) throws JMSException {
        MqBytesMessage copy = new MqBytesMessage();
        byte[] chunk = new byte[CHUNK_BYTES];
        source.reset();
        for (int count = source.readBytes(chunk); count > 0; count = source.readBytes(chunk)) {
            copy.writeBytes(chunk, 0, count);
        }
        source.reset();
        return copy;
    }

    private static MqMessage copyMap(MapMessage source) throws JMSException {
        MqMapMessage copy = new MqMapMessage();
        for (Enumeration<?> names = source.getMapNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            copy.setObject(name, source.getObject(name));
        }
        return copy;
    }

    private static MqMessage copyStream(StreamMessage source) throws JMSException {
        MqStreamMessage copy = new MqStreamMessage();
        source.reset();
        try {
            while (true) {
                copy.writeObject(source.readObject());
            }
        } catch (MessageEOFException end) {
            // The interface has no other way to find the end.
            source.reset();
            return copy;
        }
    }
}
