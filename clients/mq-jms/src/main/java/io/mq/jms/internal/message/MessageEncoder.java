package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.jms.MqDestination;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;

/** Converts a JMS message of any provider to a message to publish. */
public final class MessageEncoder {

    /** Room for the headers that a typical message has besides its properties. */
    private static final int USUAL_HEADERS = 6;

    private MessageEncoder() {}

    /** Returns a snapshot of the message. The producer must already have set the header fields. */
    public static Record toRecord(Message message) throws JMSException {
        MqMessage content = message instanceof MqMessage own ? own : ForeignMessages.copyContent(message);
        Map<String, Object> properties = content.properties;
        List<Header> headers = new ArrayList<>(USUAL_HEADERS + properties.size());
        add(
                headers,
                properties.containsKey(Wire.CONTENT_TYPE) ? Wire.BODY_TYPE : Wire.CONTENT_TYPE,
                content.contentType());
        addFields(headers, message, content.getJMSCorrelationID());
        addProperties(headers, properties);
        Optional<ByteBuffer> key = Optional.ofNullable(properties.get(Wire.GROUP_ID))
                .or(() -> Optional.ofNullable(properties.get(ForeignProperties.GROUP_ID)))
                .map(group -> keyOf(group.toString(), content.receivedKey));
        return new Record(
                key,
                ByteBuffer.wrap(content.payload()),
                content.receivedHeaders.isEmpty() ? headers : withReceivedHeaders(content, headers),
                properties.get(Wire.CREATE_TIME) instanceof Long millis && millis >= 0
                        ? OptionalLong.of(millis)
                        : OptionalLong.empty(),
                // A framework may have copied the property to another message, which must not lose its body.
                Conversions.asBoolean(properties.getOrDefault(Wire.TOMBSTONE, false))
                        && Set.of(Wire.NO_BODY, Wire.NULL_TEXT).contains(content.contentType()));
    }

    private static ByteBuffer keyOf(String group, ByteBuffer received) {
        return received != null && UTF_8.decode(received.duplicate()).toString().equals(group)
                ? received.duplicate()
                : ByteBuffer.wrap(group.getBytes(UTF_8));
    }

    /** Restores the order, the repetitions and the binary and null values of a received message's headers. */
    private static List<Header> withReceivedHeaders(MqMessage message, List<Header> headers) {
        Map<String, String> texts = HeaderLists.textOf(headers);
        List<Header> kept = message.receivedHeaders.stream()
                .filter(header -> header.isText() ? texts.containsKey(header.name()) : !Wire.isReserved(header.name()))
                .toList();
        return HeaderLists.merge(kept, texts);
    }

    private static void addFields(List<Header> headers, Message message, String correlationId) throws JMSException {
        add(headers, Wire.MESSAGE_ID, message.getJMSMessageID());
        add(headers, Wire.TIMESTAMP, Long.toString(message.getJMSTimestamp()));
        add(headers, Wire.CORRELATION_ID, correlationId);
        add(headers, Wire.TYPE, message.getJMSType());
        if (message.getJMSReplyTo() != null) {
            add(
                    headers,
                    Wire.REPLY_TO,
                    MqDestination.from(message.getJMSReplyTo()).toString());
        }
        if (message.getJMSDeliveryMode() == DeliveryMode.NON_PERSISTENT) {
            add(headers, Wire.DELIVERY_MODE, Wire.NON_PERSISTENT);
        }
        addNumber(headers, Wire.PRIORITY, message.getJMSPriority(), Message.DEFAULT_PRIORITY);
        addNumber(headers, Wire.EXPIRES, message.getJMSExpiration(), 0);
        addNumber(headers, Wire.DELIVERY_TIME, message.getJMSDeliveryTime(), message.getJMSTimestamp());
    }

    private static void addProperties(List<Header> headers, Map<String, Object> properties) throws JMSException {
        StringJoiner types = new StringJoiner(",");
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            String name = property.getKey();
            if (Wire.isDerived(name)) {
                Wire.requireEncodable(name, String.valueOf(property.getValue()));
                continue;
            }
            ValueType type = ValueType.of(property.getValue());
            add(headers, name, type.format(property.getValue()));
            if (type != ValueType.STRING) {
                types.add(name + "=" + type.label);
            }
        }
        add(headers, Wire.TYPES, types.toString());
    }

    private static void addNumber(List<Header> headers, String name, long value, long implied) throws JMSException {
        if (value != implied) {
            add(headers, name, Long.toString(value));
        }
    }

    private static void add(List<Header> headers, String name, String value) throws JMSException {
        if (value != null) {
            headers.add(new Header(Wire.requireEncodable("a property name", name), Wire.requireEncodable(name, value)));
        }
    }
}
