package io.mq.jms.internal.message;

import io.mq.jms.MqTopic;
import jakarta.jms.JMSException;
import jakarta.jms.TemporaryTopic;
import java.util.Objects;

/** A topic that lasts as long as the connection that created it. */
public final class MqTemporaryTopic extends MqTopic implements TemporaryTopic {

    private static final long serialVersionUID = 1;

    /** Null in a deserialized copy. */
    private final transient TemporaryOwner owner;

    public MqTemporaryTopic(String name, TemporaryOwner owner) {
        super(name);
        this.owner = owner;
    }

    @Override
    public void delete() throws JMSException {
        Objects.requireNonNullElse(owner, TemporaryOwner.NONE).delete(this);
    }
}
