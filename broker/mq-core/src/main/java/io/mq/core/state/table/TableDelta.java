package io.mq.core.state.table;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The changes to one checkpoint table.
 *
 * @param removed the keys of the deleted rows; may include keys that were never stored
 * @param put the new and updated rows; no key is also in {@code removed}
 */
public record TableDelta<K, V>(Set<K> removed, Map<K, V> put) {

    /** Merges this delta and a later delta into a single delta with the same effect. */
    TableDelta<K, V> followedBy(TableDelta<K, V> later) {
        Set<K> allRemoved = new HashSet<>(removed);
        allRemoved.removeAll(later.put.keySet());
        allRemoved.addAll(later.removed);
        Map<K, V> allPut = new HashMap<>(put);
        allPut.keySet().removeAll(later.removed);
        allPut.putAll(later.put);
        return new TableDelta<>(allRemoved, allPut);
    }

    boolean isEmpty() {
        return removed.isEmpty() && put.isEmpty();
    }
}
