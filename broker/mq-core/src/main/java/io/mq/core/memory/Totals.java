package io.mq.core.memory;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A running total for each key, such as the bytes that each user holds. A total of 0 takes no memory. Thread-safe. */
public final class Totals<K> {
    private final Map<K, Long> byKey = new ConcurrentHashMap<>();

    public long of(K key) {
        return byKey.getOrDefault(key, 0L);
    }

    public void add(K key, long amount) {
        if (amount != 0) {
            byKey.merge(key, amount, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    public void clear() {
        byKey.clear();
    }

    /** Returns a read-only view of the totals that are not 0. */
    public Map<K, Long> asMap() {
        return Collections.unmodifiableMap(byKey);
    }
}
