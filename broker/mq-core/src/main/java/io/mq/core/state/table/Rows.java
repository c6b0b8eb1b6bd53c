package io.mq.core.state.table;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A table's rows in memory, and their changes since the last checkpoint. Modified only by the state machine thread; any
 * thread may read.
 */
public sealed class Rows<K, V> permits SingleRow {

    private final StateTable<K, V> table;
    private final Map<K, V> rows = new ConcurrentHashMap<>();
    private final TableChanges<K, V> changes = new TableChanges<>();

    public Rows(StateTable<K, V> table) {
        this.table = table;
    }

    public Optional<V> find(K key) {
        return Optional.ofNullable(rows.get(key));
    }

    public V getOrDefault(K key, V absent) {
        return rows.getOrDefault(key, absent);
    }

    /** Returns a live, read-only view. */
    public Map<K, V> asMap() {
        return Collections.unmodifiableMap(rows);
    }

    /** Returns whether the row is new. */
    public boolean put(K key, V value) {
        changes.put(key, value);
        return rows.put(key, value) == null;
    }

    /** Returns whether the row existed. */
    public boolean remove(K key) {
        boolean existed = rows.remove(key) != null;
        if (existed) {
            changes.remove(key);
        }
        return existed;
    }

    public void removeIf(Predicate<K> isObsolete) {
        rows.keySet().stream().filter(isObsolete).forEach(this::remove);
    }

    /** Replaces the rows by those of a checkpoint. */
    public void load(StateImage image) {
        rows.putAll(image.rows(table));
        rows.keySet().retainAll(image.rows(table).keySet());
    }

    public void takeChanges(StateDelta.Builder delta) {
        delta.add(table, changes.take());
    }

    public void clear() {
        rows.clear();
    }
}
