package io.mq.jms;

import jakarta.jms.Topic;

/** A topic: an mq topic, with a queue group for each subscription. */
public class MqTopic extends MqDestination implements Topic {

    private static final long serialVersionUID = 1;

    /** Creates a topic that needs {@link #setName} before use. */
    public MqTopic() {
        super(null);
    }

    public MqTopic(String name) {
        super(name);
    }

    @Override
    public String getTopicName() {
        return getName();
    }
}
