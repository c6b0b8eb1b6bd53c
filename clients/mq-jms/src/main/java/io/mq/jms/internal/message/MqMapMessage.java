package io.mq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A message whose body is a set of named values, stored as a JSON object. */
public final class MqMapMessage extends MqMessage implements MapMessage {

    private final Map<String, Object> entries;

    public MqMapMessage() {
        this(new LinkedHashMap<>());
    }

    MqMapMessage(Map<String, Object> entries) {
        this.entries = entries;
    }

    @Override
    public Object getObject(String name) {
        return Conversions.copyOf(entries.get(name));
    }

    @Override
    public void setObject(String name, Object value) throws JMSException {
        requireName(name);
        requireWritable();
        entries.put(name, Conversions.checkedCopyOf(value));
    }

    @Override
    public boolean getBoolean(String name) throws JMSException {
        return Conversions.asBoolean(getObject(name));
    }

    @Override
    public void setBoolean(String name, boolean value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public byte getByte(String name) throws JMSException {
        return Conversions.asByte(getObject(name));
    }

    @Override
    public void setByte(String name, byte value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public short getShort(String name) throws JMSException {
        return Conversions.asShort(getObject(name));
    }

    @Override
    public void setShort(String name, short value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public int getInt(String name) throws JMSException {
        return Conversions.asInt(getObject(name));
    }

    @Override
    public void setInt(String name, int value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public long getLong(String name) throws JMSException {
        return Conversions.asLong(getObject(name));
    }

    @Override
    public void setLong(String name, long value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public float getFloat(String name) throws JMSException {
        return Conversions.asFloat(getObject(name));
    }

    @Override
    public void setFloat(String name, float value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public double getDouble(String name) throws JMSException {
        return Conversions.asDouble(getObject(name));
    }

    @Override
    public void setDouble(String name, double value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public String getString(String name) throws JMSException {
        return Conversions.asString(getObject(name));
    }

    @Override
    public void setString(String name, String value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public char getChar(String name) throws JMSException {
        return Conversions.asChar(getObject(name));
    }

    @Override
    public void setChar(String name, char value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public byte[] getBytes(String name) throws JMSException {
        return Conversions.asBytes(getObject(name));
    }

    @Override
    public void setBytes(String name, byte[] value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setBytes(String name, byte[] value, int offset, int length) throws JMSException {
        requireName(name);
        requireWritable();
        entries.put(name, Conversions.slice(value, offset, length));
    }

    @Override
    public Enumeration<String> getMapNames() {
        return Collections.enumeration(new ArrayList<>(entries.keySet()));
    }

    @Override
    public boolean itemExists(String name) {
        return entries.containsKey(name);
    }

    @Override
    public void clearBody() {
        super.clearBody();
        entries.clear();
    }

    @Override
    Object body() {
        Map<String, Object> copy = new LinkedHashMap<>(entries);
        copy.replaceAll((name, value) -> Conversions.copyOf(value));
        return copy.isEmpty() ? null : copy;
    }

    @Override
    String contentType() {
        return Wire.MAP;
    }

    @Override
    byte[] payload() throws JMSException {
        return TypedJson.writeMap(entries);
    }
}
