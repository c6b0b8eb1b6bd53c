package io.mq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.ObjectMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;

/** A message whose body is a serialized object. Nothing is deserialized until the application asks for the body. */
public final class MqObjectMessage extends MqMessage implements ObjectMessage {

    /** Empty for a null object. */
    private byte[] serialized;

    private AllowList allowList;

    public MqObjectMessage() {
        this(NO_BYTES, AllowList.ALL);
    }

    MqObjectMessage(byte[] serialized, AllowList allowList) {
        this.serialized = serialized;
        this.allowList = allowList;
    }

    @Override
    public void setObject(Serializable object) throws JMSException {
        requireWritable();
        serialized = object == null ? NO_BYTES : serialize(object);
        // These bytes come from the application itself, not from the network.
        allowList = AllowList.ALL;
    }

    private static byte[] serialize(Serializable object) throws MessageFormatException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        } catch (IOException e) {
            throw Conversions.formatError(
                    "cannot serialize a " + object.getClass().getName() + ": " + e, e);
        }
        return bytes.toByteArray();
    }

    @Override
    public Serializable getObject() throws JMSException {
        return serialized.length == 0 ? null : new ObjectReader(serialized, allowList).read();
    }

    @Override
    public void clearBody() {
        super.clearBody();
        serialized = NO_BYTES;
    }

    @Override
    Object body() throws JMSException {
        return getObject();
    }

    @Override
    String contentType() {
        return Wire.OBJECT;
    }

    @Override
    byte[] payload() {
        return serialized;
    }
}
