package io.mq.client.internal.connection;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The order in which a client tries its servers. This is the configured order, rotated so that unresponsive servers
 * come last. Each channel needs its own instance, which remembers how many servers the channel has.
 *
 * <p>Thread-safe.
 */
public final class AddressOrder {

    private final AtomicInteger skipped = new AtomicInteger();
    private volatile int count = 1;

    /** Returns the number of servers, or 1 if their addresses are not known. */
    int count() {
        return count;
    }

    /** Moves the first server to the end of the order. */
    void skipFirst() {
        skipped.incrementAndGet();
    }

    public <T> List<T> of(List<T> listed) {
        count = listed.size();
        List<T> ordered = new ArrayList<>(listed);
        Collections.rotate(ordered, -(skipped.get() % listed.size()));
        return ordered;
    }
}
