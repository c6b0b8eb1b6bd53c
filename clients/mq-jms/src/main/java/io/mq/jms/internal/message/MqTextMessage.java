package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;

/** A message whose body is a string, stored as UTF-8. */
public final class MqTextMessage extends MqMessage implements TextMessage {

    private String text;

    public MqTextMessage() {}

    public MqTextMessage(String text) {
        this.text = text;
    }

    @Override
    public String getText() {
        return text;
    }

    @Override
    public void setText(String text) throws JMSException {
        requireWritable();
        this.text = text;
    }

    @Override
    public void clearBody() {
        super.clearBody();
        text = null;
    }

    @Override
    Object body() {
        return text;
    }

    @Override
    String contentType() {
        return text == null ? Wire.NULL_TEXT : Wire.TEXT;
    }

    @Override
    byte[] payload() throws JMSException {
        return text == null ? NO_BYTES : Wire.requireEncodable("the text", text).getBytes(UTF_8);
    }
}
