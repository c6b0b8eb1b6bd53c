package io.mq.core.backlog;

import java.util.HashMap;
import java.util.Map;

/**
 * A hash map that shrinks its table when entries are removed. A {@link HashMap} never shrinks, which wastes memory when
 * there are many queues.
 */
final class ShrinkingMap<K, V> {
    /** The heap size of a map with the smallest table, excluding its entries. */
    static final int HEAP_BYTES = 128;

    /** A map that never had more entries than this is not worth shrinking. */
    private static final int SMALL = 32;

    /** Null while the map is empty, which is the case in most queues. */
    private Map<K, V> map;

    private int sizeMax;

    /** Returns the value for the key, or null if there is none. */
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
