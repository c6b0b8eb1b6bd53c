package io.mq.core.broker.metrics;

import io.mq.core.delivery.DeliveryListener;
import io.mq.core.message.topic.Topic;

/** Updates the per-topic delivery counters and forwards each event to the next listener. */
public record CountingListener(TrafficCounters counters, DeliveryListener next) implements DeliveryListener {

    @Override
    public void delivered(Topic topic, int messages, long bytes, long delayMillis) {
        counters.of(topic).delivered(messages, bytes);
        next.delivered(topic, messages, bytes, delayMillis);
    }

    @Override
    public void skippedUnreadable(Topic topic, long messages) {
        counters.of(topic).skippedUnreadable(messages);
        next.skippedUnreadable(topic, messages);
    }

    @Override
    public void leasedWithAppend(long messages) {
        next.leasedWithAppend(messages);
    }

    @Override
    public void releasedUndelivered(long messages) {
        next.releasedUndelivered(messages);
    }
}
