package io.mq.core.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Notes what changes in a table between two checkpoints. Confined to the state's thread. */
final class TableChanges<K, V> {

    private Set<K> removed = new HashSet<>();
    private Map<K, V> put = new HashMap<>();

    void put(K key, V value) {
        removed.remove(key);
        put.put(key, value);
    }

    void remove(K key) {
        put.remove(key);
        removed.add(key);
    }

    /** @param value empty for a row that is gone */
    void set(K key, Optional<V> value) {
        value.ifPresentOrElse(present -> put(key, present), () -> remove(key));
    }

    /** Everything noted since the last call. */
    TableDelta<K, V> take() {
        TableDelta<K, V> taken = new TableDelta<>(removed, put);
        removed = new HashSet<>();
        put = new HashMap<>();
        return taken;
    }
}
