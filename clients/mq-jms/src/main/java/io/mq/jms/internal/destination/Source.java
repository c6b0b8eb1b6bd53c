package io.mq.jms.internal.destination;

import io.mq.client.QueueReceiver;
import io.mq.jms.MqDestination;
import java.util.concurrent.atomic.AtomicBoolean;

/** A consumer's attachment to a queue or subscription. Thread-safe. */
public final class Source {
    private final MqDestination destination;
    private final String group;
    private final QueueReceiver receiver;
    private final Runnable detach;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);

    Source(MqDestination destination, String group, QueueReceiver receiver, Runnable detach) {
        this.destination = destination;
        this.group = group;
        this.receiver = receiver;
        this.detach = detach;
    }

    public MqDestination destination() {
        return destination;
    }

    public QueueReceiver receiver() {
        return receiver;
    }

    String group() {
        return group;
    }

    boolean isOpen() {
        return isOpen.get();
    }

    boolean tryReopen() {
        isOpen.set(receiver.tryReopen());
        return isOpen();
    }

    /** Returns the prefetched messages. Those that were delivered can still be acknowledged. */
    public void close() {
        receiver.close();
        if (isOpen.getAndSet(false)) {
            detach.run();
        }
    }
}
