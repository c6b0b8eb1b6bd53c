package io.mq.core.broker.metrics;

import java.util.concurrent.atomic.LongAdder;

/** Counts the calls and bytes that this node has forwarded to a leader since startup. Thread-safe. */
public final class ForwardingCounters {

    private final LongAdder calls = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    public void call() {
        calls.increment();
    }

    /** Adds the size of a forwarded request or response. */
    public void bytes(long more) {
        bytes.add(more);
    }

    public long calls() {
        return calls.sum();
    }

    public long bytes() {
        return bytes.sum();
    }
}
