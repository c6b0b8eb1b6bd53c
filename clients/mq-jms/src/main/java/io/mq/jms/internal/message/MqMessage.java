package io.mq.jms.internal.message;

import io.mq.batch.Record.Header;
import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageNotReadableException;
import jakarta.jms.MessageNotWriteableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A message with properties and no body, and the base of the types that have a body. Not thread-safe. */
public class MqMessage extends HeaderFields {

    static final byte[] NO_BYTES = {};

    /** The codec accesses this map directly, without the checks that apply to applications. */
    final Map<String, Object> properties = new LinkedHashMap<>();

    /** All received headers if one is binary, null or repeated, which properties cannot be. Sent on with the message. */
    List<Header> receivedHeaders = List.of();

    /** The received key if it is not UTF-8, so that {@code JMSXGroupID} cannot restore it; otherwise null. */
    ByteBuffer receivedKey;

    /** See {@link DuplicateIds}. It survives {@link #clearProperties}, after which an application may set the id again. */
    String receivedTrail;

    private boolean propertiesReadOnly;
    private boolean bodyReadOnly;
    private Acknowledger acknowledger;

    public void setAcknowledger(Acknowledger acknowledger) {
        this.acknowledger = acknowledger;
    }

    /** Sets {@code JMSXDeliveryCount}, which starts at 1, and {@code JMSRedelivered}. */
    public void setDeliveryCount(int count) {
        properties.put(Wire.DELIVERY_COUNT, count);
        setJMSRedelivered(count > 1);
    }

    @Override
    public void acknowledge() throws JMSException {
        if (acknowledger != null) {
            acknowledger.acknowledge();
        }
    }

    @Override
    public void clearBody() {
        bodyReadOnly = false;
    }

    @Override
    public <T> T getBody(Class<T> type) throws JMSException {
        Object body = body();
        if (body != null && !type.isInstance(body)) {
            throw new MessageFormatException("the body is a %s, not a %s; check isBodyAssignableTo first"
                    .formatted(body.getClass().getTypeName(), type.getTypeName()));
        }
        return type.cast(body);
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface declares a raw type.
    public boolean isBodyAssignableTo(Class type) throws JMSException {
        try {
            Object body = body();
            return body == null || type.isInstance(body);
        } catch (MessageFormatException unreadable) {
            return false;
        }
    }

    /** Returns a copy of the body, or null if there is none. */
    Object body() throws JMSException {
        return null;
    }

    String contentType() {
        return Wire.NO_BODY;
    }

    /** Returns the encoded body. Later changes to the message do not affect the array. */
    byte[] payload() throws JMSException {
        return NO_BYTES;
    }

    final void makeReadOnly() {
        propertiesReadOnly = true;
        bodyReadOnly = true;
    }

    final void makeBodyReadOnly() {
        bodyReadOnly = true;
    }

    final void requireWritable() throws MessageNotWriteableException {
        if (bodyReadOnly) {
            throw new MessageNotWriteableException("the body is read-only; call clearBody() first");
        }
    }

    final void requireReadable() throws MessageNotReadableException {
        if (!bodyReadOnly) {
            throw new MessageNotReadableException("the body is write-only; call reset() first");
        }
    }

    static void requireName(String name) {
        if (name == null || name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be null or empty");
        }
    }

    /** Returns an unmodifiable view of the property names. */
    public Set<String> propertyNames() {
        return Collections.unmodifiableSet(properties.keySet());
    }

    @Override
    public Enumeration<String> getPropertyNames() {
        return Collections.enumeration(new ArrayList<>(properties.keySet()));
    }

    @Override
    public void clearProperties() {
        properties.clear();
        receivedHeaders = List.of();
        receivedKey = null;
        propertiesReadOnly = false;
    }

    @Override
    public boolean propertyExists(String name) {
        return properties.containsKey(name);
    }

    @Override
    public Object getObjectProperty(String name) {
        return properties.get(name);
    }

    @Override
    public void setObjectProperty(String name, Object value) throws JMSException {
        requireName(name);
        if (propertiesReadOnly) {
            throw new MessageNotWriteableException("the properties are read-only; call clearProperties() first");
        }
        if (Wire.isReserved(name)) {
            throw new MessageFormatException(
                    "the property name '" + name + "' is reserved; use the header field's setter or another name");
        }
        ValueType type = ValueType.of(value);
        if (!type.isPropertyType()) {
            throw new MessageFormatException(
                    "the property '%s' cannot have the type %s; convert it to a String".formatted(name, type.label));
        }
        if (type != ValueType.STRING && (name.indexOf(',') >= 0 || name.indexOf('=') >= 0)) {
            throw new MessageFormatException(
                    "only a String property may have ',' or '=' in its name; rename '" + name + "'");
        }
        properties.put(name, value);
    }

    @Override
    public boolean getBooleanProperty(String name) throws JMSException {
        return Conversions.asBoolean(properties.get(name));
    }

    @Override
    public void setBooleanProperty(String name, boolean value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public byte getByteProperty(String name) throws JMSException {
        return Conversions.asByte(properties.get(name));
    }

    @Override
    public void setByteProperty(String name, byte value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public short getShortProperty(String name) throws JMSException {
        return Conversions.asShort(properties.get(name));
    }

    @Override
    public void setShortProperty(String name, short value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public int getIntProperty(String name) throws JMSException {
        return Conversions.asInt(properties.get(name));
    }

    @Override
    public void setIntProperty(String name, int value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public long getLongProperty(String name) throws JMSException {
        return Conversions.asLong(properties.get(name));
    }

    @Override
    public void setLongProperty(String name, long value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public float getFloatProperty(String name) throws JMSException {
        return Conversions.asFloat(properties.get(name));
    }

    @Override
    public void setFloatProperty(String name, float value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public double getDoubleProperty(String name) throws JMSException {
        return Conversions.asDouble(properties.get(name));
    }

    @Override
    public void setDoubleProperty(String name, double value) throws JMSException {
        setObjectProperty(name, value);
    }

    @Override
    public String getStringProperty(String name) throws JMSException {
        return Conversions.asString(properties.get(name));
    }

    @Override
    public void setStringProperty(String name, String value) throws JMSException {
        setObjectProperty(name, value);
    }

    /** Omits the body and properties, because frameworks write messages to logs. */
    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + getJMSMessageID() + ", " + getJMSDestination() + "]";
    }
}
