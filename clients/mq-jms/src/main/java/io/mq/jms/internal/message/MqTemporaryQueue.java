package io.mq.jms.internal.message;

import io.mq.jms.MqQueue;
import jakarta.jms.JMSException;
import jakarta.jms.TemporaryQueue;
import java.util.Objects;

/** A queue that lasts as long as the connection that created it. */
public final class MqTemporaryQueue extends MqQueue implements TemporaryQueue {

    private static final long serialVersionUID = 1;

    /** Null in a deserialized copy. */
    private final transient TemporaryOwner owner;

    public MqTemporaryQueue(String name, TemporaryOwner owner) {
        super(name);
        this.owner = owner;
    }

    @Override
    public void delete() throws JMSException {
        Objects.requireNonNullElse(owner, TemporaryOwner.NONE).delete(this);
    }
}
