package io.mq.core.broker.client;

import io.mq.core.broker.metrics.Rate;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts one connection's messages for one topic. Any thread may count; one thread samples. */
final class Flow {

    record Key(String clientId, FlowDescription.Direction direction, String topic, String group) {}

    final Key key;
    final ClientInfo client;
    final String user;
    final Instant since;

    /** The open consumer streams, which keep an idle flow listed. */
    final AtomicInteger streams = new AtomicInteger();

    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final Rate messageRate = new Rate();
    private final Rate byteRate = new Rate();
    private volatile boolean wasUsed = true;
    private double idleSeconds;

    Flow(Key key, ClientInfo client, String user, Instant since) {
        this.key = key;
        this.client = client;
        this.user = user;
        this.since = since;
    }

    void add(int count, long size) {
        messages.addAndGet(count);
        bytes.addAndGet(size);
        wasUsed = true;
    }

    /** Updates the rates, and returns for how many seconds the flow has been idle. */
    double sample(double secondsSinceLast) {
        messageRate.sample(messages.get(), secondsSinceLast);
        byteRate.sample(bytes.get(), secondsSinceLast);
        idleSeconds = wasUsed || streams.get() > 0 ? 0 : idleSeconds + secondsSinceLast;
        wasUsed = false;
        return idleSeconds;
    }

    FlowDescription describe() {
        return new FlowDescription(
                key.direction, key.topic, key.group, messages.get(), messageRate.perSecond(), byteRate.perSecond());
    }
}
