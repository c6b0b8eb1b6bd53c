package io.mq.core.checkpoint;

import io.mq.core.command.LogPosition;
import io.mq.core.state.StateTables;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** Keeps the checkpoint on the heap, for data that need not outlive the process. A closed store can be used again. */
public final class HeapCheckpointStore implements CheckpointStore {

    /** Changed in place, so that the cost of a save does not depend on the size of the state. */
    private final Map<StateTable<?, ?>, Map<?, ?>> tables = new HashMap<>();

    private LogPosition applied;
    private int nextTopicId;

    public HeapCheckpointStore(StateImage saved) {
        replace(saved);
    }

    @Override
    public synchronized StateImage load() {
        StateImage image = new StateImage(applied, nextTopicId);
        // Not over the map itself: computeIfAbsent may resize it even for a present key, and an iterator then skips
        // entries.
        for (StateTable<?, ?> table : StateTables.ALL) {
            image = withRows(image, table);
        }
        return image;
    }

    private <K, V> StateImage withRows(StateImage image, StateTable<K, V> table) {
        return rows(table).isEmpty() ? image : image.with(table, rows(table));
    }

    @Override
    public synchronized <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) {
        rows(table).forEach(visitor);
    }

    @Override
    public synchronized void save(StateDelta delta) {
        applied = delta.applied();
        nextTopicId = delta.nextTopicId();
        StateTables.ALL.forEach(table -> apply(delta, table));
    }

    private <K, V> void apply(StateDelta delta, StateTable<K, V> table) {
        TableDelta<K, V> changes = delta.of(table);
        Map<K, V> rows = rows(table);
        changes.removed().forEach(rows::remove);
        rows.putAll(changes.put());
    }

    @SuppressWarnings("unchecked") // The rows have the same key and value types as their table.
    private <K, V> Map<K, V> rows(StateTable<K, V> table) {
        return (Map<K, V>) tables.computeIfAbsent(table, absent -> new HashMap<>());
    }

    @Override
    public synchronized void replace(StateImage image) {
        applied = image.applied();
        nextTopicId = image.nextTopicId();
        tables.clear();
        image.tables().forEach((table, rows) -> tables.put(table, new HashMap<>(rows)));
    }

    @Override
    public void close() {}
}
