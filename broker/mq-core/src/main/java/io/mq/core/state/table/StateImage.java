package io.mq.core.state.table;

import io.mq.core.command.LogPosition;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The complete state of a shard at one journal position, as stored in a checkpoint.
 *
 * @param applied the position of the last command included
 * @param nextTopicId the id that the next new topic gets
 * @param tables the rows by table; empty tables are omitted
 */
public record StateImage(LogPosition applied, int nextTopicId, Map<StateTable<?, ?>, Map<?, ?>> tables) {

    public static final StateImage EMPTY = new StateImage(LogPosition.START, 1);

    public StateImage {
        tables = Map.copyOf(tables);
    }

    /** Creates an image without any rows. */
    public StateImage(LogPosition applied, int nextTopicId) {
        this(applied, nextTopicId, Map.of());
    }

    /** Returns a copy of this image in which the table has the given rows. */
    public <K, V> StateImage with(StateTable<K, V> table, Map<K, V> rows) {
        Map<StateTable<?, ?>, Map<?, ?>> all = new HashMap<>(tables);
        // Avoid Map.copyOf(): its linear probing takes quadratic time for keys with similar hash codes. Such keys are
        // common, for example (group, partition) pairs for groups named g1, g2 and so on.
        all.put(table, Collections.unmodifiableMap(new HashMap<>(rows)));
        if (rows.isEmpty()) {
            all.remove(table);
        }
        return new StateImage(applied, nextTopicId, all);
    }

    public <V> StateImage withRow(StateTable<SingleRow.Key, V> table, V row) {
        return with(table, Map.of(SingleRow.Key.ONLY, row));
    }

    /** Returns a copy of this image with a delta's changes to one table. */
    public <K, V> StateImage withChanges(StateTable<K, V> table, StateDelta delta) {
        Map<K, V> rows = new HashMap<>(rows(table));
        rows.keySet().removeAll(delta.of(table).removed());
        rows.putAll(delta.of(table).put());
        return with(table, rows);
    }

    public <V> Optional<V> row(StateTable<SingleRow.Key, V> table) {
        return Optional.ofNullable(rows(table).get(SingleRow.Key.ONLY));
    }

    @SuppressWarnings("unchecked") // The rows have the same key and value types as their table.
    public <K, V> Map<K, V> rows(StateTable<K, V> table) {
        return (Map<K, V>) tables.getOrDefault(table, Map.of());
    }
}
