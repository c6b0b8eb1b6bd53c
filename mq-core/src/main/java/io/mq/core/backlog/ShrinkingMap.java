package io.mq.core.backlog;

import java.util.HashMap;
import java.util.Map;

/** A hash map whose table shrinks again. That of a {@link HashMap} stays as large as it ever was, in each of many queues. */
final class ShrinkingMap<K, V> {
    /** A table for so many is not worth replacing. */
    private static final int SMALL = 32;

    private Map<K, V> map = new HashMap<>();
    private int sizeMax;

    /** Null where there is none. */
    V get(K key) {
        return map.get(key);
    }

    void put(K key, V value) {
        map.put(key, value);
        sizeMax = Math.max(sizeMax, map.size());
    }

    void remove(K key) {
        map.remove(key);
        if (sizeMax > SMALL && map.size() < sizeMax / 8) {
            map = new HashMap<>(map);
            sizeMax = map.size();
        }
    }

    int size() {
        return map.size();
    }
}
