package io.mq.core.checkpoint;

import io.mq.core.state.StateTables;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import java.util.HashMap;
import java.util.Map;

/** Keeps the checkpoint on the heap, for data that need not outlive the process. A closed store can be used again. */
public final class HeapCheckpointStore implements CheckpointStore {

    private volatile StateImage saved;

    public HeapCheckpointStore(StateImage saved) {
        this.saved = saved;
    }

    @Override
    public StateImage load() {
        return saved;
    }

    @Override
    public void save(StateDelta delta) {
        StateImage next = new StateImage(delta.applied(), delta.nextTopicId());
        for (StateTable<?, ?> table : StateTables.ALL) {
            next = withChanged(next, delta, table);
        }
        saved = next;
    }

    private <K, V> StateImage withChanged(StateImage next, StateDelta delta, StateTable<K, V> table) {
        TableDelta<K, V> changes = delta.of(table);
        Map<K, V> rows = new HashMap<>(saved.rows(table));
        rows.keySet().removeAll(changes.removed());
        rows.putAll(changes.put());
        return next.with(table, rows);
    }

    @Override
    public void replace(StateImage image) {
        saved = image;
    }

    @Override
    public void close() {}
}
