package io.mq.core.state.table;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks the changes to a table between two checkpoints. Used only by the state machine thread. */
public final class TableChanges<K, V> {

    private Set<K> removed = new HashSet<>();
    private Map<K, V> put = new HashMap<>();

    public void put(K key, V value) {
        removed.remove(key);
        put.put(key, value);
    }

    public void remove(K key) {
        put.remove(key);
        removed.add(key);
    }

    /** Takes back the {@link #put} of a row that no checkpoint has, which saves the database a deletion. */
    public void cancelPut(K key) {
        put.remove(key);
    }

    public boolean isRemoved(K key) {
        return removed.contains(key);
    }

    /** Records a row's new value, or the row's removal if the value is empty. */
    public void set(K key, Optional<V> value) {
        value.ifPresentOrElse(present -> put(key, present), () -> remove(key));
    }

    /** Returns and clears the changes recorded since the last call. */
    public TableDelta<K, V> take() {
        TableDelta<K, V> taken = new TableDelta<>(removed, put);
        removed = new HashSet<>();
        put = new HashMap<>();
        return taken;
    }
}
