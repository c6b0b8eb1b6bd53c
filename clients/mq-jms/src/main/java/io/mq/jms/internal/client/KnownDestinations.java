package io.mq.jms.internal.client;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** The destinations that are known to exist, so that only their first use costs a request. Thread-safe. */
public final class KnownDestinations {
    /** The default limit of topics in a broker. Forgetting a destination costs only one more request. */
    private static final int NAMES_MAX = 10_000;

    private final Map<String, Boolean> isQueueByName = new ConcurrentHashMap<>();

    public boolean contains(String name, boolean isQueue) {
        return Objects.equals(isQueueByName.get(name), isQueue);
    }

    public void add(String name, boolean isQueue) {
        if (isQueueByName.size() >= NAMES_MAX) {
            isQueueByName.clear();
        }
        isQueueByName.put(name, isQueue);
    }

    public void remove(String name) {
        isQueueByName.remove(name);
    }

    public void clear() {
        isQueueByName.clear();
    }
}
