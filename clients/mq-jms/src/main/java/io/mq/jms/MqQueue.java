package io.mq.jms;

import jakarta.jms.Queue;

/** A queue: an mq topic, and a queue group of the same name. */
public class MqQueue extends MqDestination implements Queue {

    private static final long serialVersionUID = 1;

    /** Creates a queue that needs {@link #setName} before use. */
    public MqQueue() {
        super(null);
    }

    public MqQueue(String name) {
        super(name);
    }

    @Override
    public String getQueueName() {
        return getName();
    }
}
