package io.mq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.StreamMessage;
import java.util.ArrayList;
import java.util.List;

/** A message whose body is a sequence of values, stored as a JSON array. A failed read does not advance. */
public final class MqStreamMessage extends MqMessage implements StreamMessage {

    private interface Conversion<T> {
        T apply(Object value) throws MessageFormatException;
    }

    private final List<Object> fields;
    private int position;

    /** How much of the byte array at {@link #position} has been read. */
    private int bytesRead;

    public MqStreamMessage() {
        this(new ArrayList<>());
    }

    MqStreamMessage(List<Object> fields) {
        this.fields = fields;
    }

    private Object current() throws JMSException {
        requireReadable();
        if (position == fields.size()) {
            throw new MessageEOFException("all " + position + " fields have been read; call reset() to start again");
        }
        return fields.get(position);
    }

    private void moveTo(int field) {
        position = field;
        bytesRead = 0;
    }

    private <T> T read(Conversion<T> conversion) throws JMSException {
        if (bytesRead > 0) {
            if (bytesRead < Conversions.asBytes(current()).length) {
                throw new MessageFormatException("a byte[] field is partly read; call readBytes for the rest first");
            }
            moveTo(position + 1);
        }
        T value = conversion.apply(current());
        position++;
        return value;
    }

    @Override
    public int readBytes(byte[] buffer) throws JMSException {
        byte[] field = Conversions.asBytes(current());
        if (field == null || bytesRead == field.length) {
            moveTo(position + 1);
            return field != null && field.length == 0 ? 0 : -1;
        }
        int count = Math.min(buffer.length, field.length - bytesRead);
        System.arraycopy(field, bytesRead, buffer, 0, count);
        bytesRead += count;
        // After a full buffer, the caller cannot know that the field has ended, and asks again.
        if (count < buffer.length) {
            moveTo(position + 1);
        }
        return count;
    }

    @Override
    public Object readObject() throws JMSException {
        return read(Conversions::copyOf);
    }

    @Override
    public void writeObject(Object value) throws JMSException {
        requireWritable();
        fields.add(Conversions.checkedCopyOf(value));
    }

    @Override
    public boolean readBoolean() throws JMSException {
        return read(Conversions::asBoolean);
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        writeObject(value);
    }

    @Override
    public byte readByte() throws JMSException {
        return read(Conversions::asByte);
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        writeObject(value);
    }

    @Override
    public short readShort() throws JMSException {
        return read(Conversions::asShort);
    }

    @Override
    public void writeShort(short value) throws JMSException {
        writeObject(value);
    }

    @Override
    public int readInt() throws JMSException {
        return read(Conversions::asInt);
    }

    @Override
    public void writeInt(int value) throws JMSException {
        writeObject(value);
    }

    @Override
    public long readLong() throws JMSException {
        return read(Conversions::asLong);
    }

    @Override
    public void writeLong(long value) throws JMSException {
        writeObject(value);
    }

    @Override
    public float readFloat() throws JMSException {
        return read(Conversions::asFloat);
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        writeObject(value);
    }

    @Override
    public double readDouble() throws JMSException {
        return read(Conversions::asDouble);
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        writeObject(value);
    }

    @Override
    public String readString() throws JMSException {
        return read(Conversions::asString);
    }

    @Override
    public void writeString(String value) throws JMSException {
        writeObject(value);
    }

    @Override
    public char readChar() throws JMSException {
        return read(Conversions::asChar);
    }

    @Override
    public void writeChar(char value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeBytes(byte[] value, int offset, int length) throws JMSException {
        requireWritable();
        fields.add(Conversions.slice(value, offset, length));
    }

    @Override
    public void reset() {
        makeBodyReadOnly();
        moveTo(0);
    }

    @Override
    public void clearBody() {
        super.clearBody();
        fields.clear();
        moveTo(0);
    }

    @Override
    Object body() throws JMSException {
        throw new MessageFormatException("a StreamMessage has no single body; read its fields one by one");
    }

    @Override
    String contentType() {
        return Wire.STREAM;
    }

    @Override
    byte[] payload() throws JMSException {
        return TypedJson.writeList(fields);
    }
}
