package io.mq.jms.internal.message;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageEOFException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/** A message whose body is bytes, with values in the format of {@link java.io.DataOutput}. A failed read does not advance. */
@SuppressWarnings("ByteBufferBackingArray") // The buffer always wraps a whole array.
public final class MqBytesMessage extends MqMessage implements BytesMessage {

    /** The body lies between 0 and the limit. Those bytes never change, so a send can share the array. */
    private ByteBuffer buffer;

    public MqBytesMessage() {
        this(NO_BYTES);
    }

    MqBytesMessage(byte[] body) {
        buffer = ByteBuffer.wrap(body);
    }

    private ByteBuffer readable(int count) throws JMSException {
        requireReadable();
        if (buffer.remaining() < count) {
            throw new MessageEOFException(
                    "the value needs %d bytes, but the body has only %d left".formatted(count, buffer.remaining()));
        }
        return buffer;
    }

    private ByteBuffer extendedBy(int count) throws JMSException {
        requireWritable();
        int length = Math.addExact(buffer.limit(), count);
        if (length > buffer.capacity()) {
            buffer =
                    ByteBuffer.allocate(Math.max(length, 2 * buffer.capacity())).put(buffer.flip());
        }
        return buffer.limit(length);
    }

    @Override
    public long getBodyLength() throws JMSException {
        return readable(0).limit();
    }

    @Override
    public boolean readBoolean() throws JMSException {
        return readByte() != 0;
    }

    @Override
    public byte readByte() throws JMSException {
        return readable(1).get();
    }

    @Override
    public int readUnsignedByte() throws JMSException {
        return Byte.toUnsignedInt(readByte());
    }

    @Override
    public int readUnsignedShort() throws JMSException {
        return Short.toUnsignedInt(readShort());
    }

    @Override
    public short readShort() throws JMSException {
        return readable(Short.BYTES).getShort();
    }

    @Override
    public char readChar() throws JMSException {
        return readable(Character.BYTES).getChar();
    }

    @Override
    public int readInt() throws JMSException {
        return readable(Integer.BYTES).getInt();
    }

    @Override
    public long readLong() throws JMSException {
        return readable(Long.BYTES).getLong();
    }

    @Override
    public float readFloat() throws JMSException {
        return readable(Float.BYTES).getFloat();
    }

    @Override
    public double readDouble() throws JMSException {
        return readable(Double.BYTES).getDouble();
    }

    @Override
    public String readUTF() throws JMSException {
        int start = buffer.position();
        int length = Short.BYTES + Short.toUnsignedInt(readable(Short.BYTES).getShort(start));
        try {
            String text = new DataInputStream(
                            new ByteArrayInputStream(readable(length).array(), start, length))
                    .readUTF();
            buffer.position(start + length);
            return text;
        } catch (IOException e) {
            throw Conversions.formatError("the bytes at " + start + " were not written by writeUTF; use readBytes", e);
        }
    }

    @Override
    public int readBytes(byte[] target) throws JMSException {
        return readBytes(target, target.length);
    }

    @Override
    public int readBytes(byte[] target, int length) throws JMSException {
        requireReadable();
        Objects.checkFromIndexSize(0, length, target.length);
        if (!buffer.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, 0, count);
        return count;
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        writeByte((byte) (value ? 1 : 0));
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        extendedBy(1).put(value);
    }

    @Override
    public void writeShort(short value) throws JMSException {
        extendedBy(Short.BYTES).putShort(value);
    }

    @Override
    public void writeChar(char value) throws JMSException {
        extendedBy(Character.BYTES).putChar(value);
    }

    @Override
    public void writeInt(int value) throws JMSException {
        extendedBy(Integer.BYTES).putInt(value);
    }

    @Override
    public void writeLong(long value) throws JMSException {
        extendedBy(Long.BYTES).putLong(value);
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        extendedBy(Float.BYTES).putFloat(value);
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        extendedBy(Double.BYTES).putDouble(value);
    }

    @Override
    public void writeUTF(String value) throws JMSException {
        requireWritable();
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        try {
            new DataOutputStream(encoded).writeUTF(value);
        } catch (IOException e) {
            throw Conversions.formatError("writeUTF is limited to 65535 bytes; use writeBytes or a TextMessage", e);
        }
        writeBytes(encoded.toByteArray());
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        writeBytes(value, 0, value.length);
    }

    @Override
    public void writeBytes(byte[] value, int offset, int length) throws JMSException {
        requireWritable();
        Objects.checkFromIndexSize(offset, length, value.length);
        extendedBy(length).put(value, offset, length);
    }

    @Override
    public void writeObject(Object value) throws JMSException {
        requireWritable();
        switch (ValueType.of(value)) {
            case BOOLEAN -> writeBoolean((Boolean) value);
            case BYTE -> writeByte((Byte) value);
            case SHORT -> writeShort((Short) value);
            case CHAR -> writeChar((Character) value);
            case INT -> writeInt((Integer) value);
            case LONG -> writeLong((Long) value);
            case FLOAT -> writeFloat((Float) value);
            case DOUBLE -> writeDouble((Double) value);
            case STRING -> writeUTF((String) value);
            case BYTES -> writeBytes((byte[]) value);
            case NULL -> throw new NullPointerException("a BytesMessage cannot hold null");
        }
    }

    @Override
    public void reset() {
        makeBodyReadOnly();
        buffer.rewind();
    }

    @Override
    public void clearBody() {
        super.clearBody();
        buffer = ByteBuffer.wrap(NO_BYTES);
    }

    @Override
    public <T> T getBody(Class<T> type) throws JMSException {
        reset();
        return super.getBody(type);
    }

    @Override
    Object body() {
        return buffer.limit() == 0 ? null : Arrays.copyOf(buffer.array(), buffer.limit());
    }

    @Override
    String contentType() {
        return Wire.BYTES;
    }

    @Override
    byte[] payload() {
        return buffer.limit() == buffer.capacity() ? buffer.array() : Arrays.copyOf(buffer.array(), buffer.limit());
    }
}
