package io.mq.core.backlog;

import java.util.HashMap;
import java.util.Map;

/** A hash map whose table shrinks again. That of a {@link HashMap} stays as large as it ever was, in each of many queues. */
final class ShrinkingMap<K, V> {
    /** Of a map with its smallest table, without entries. */
    static final int HEAP_BYTES = 128;

    /** A table for so many is not worth replacing. */
    private static final int SMALL = 32;

    /** Null while it is empty, as it is in most queues. */
    private Map<K, V> map;

    private int sizeMax;

    /** Null where there is none. */
    V get(K key) {
        return map == null ? null : map.get(key);
    }

    void put(K key, V value) {
        if (map == null) {
            map = new HashMap<>();
        }
        map.put(key, value);
        sizeMax = Math.max(sizeMax, map.size());
    }

    void remove(K key) {
        if (map == null) {
            return;
        }
        map.remove(key);
        if (map.isEmpty()) {
            map = null;
            sizeMax = 0;
        } else if (sizeMax > SMALL && map.size() < sizeMax / 8) {
            map = new HashMap<>(map);
            sizeMax = map.size();
        }
    }

    int size() {
        return map == null ? 0 : map.size();
    }
}
