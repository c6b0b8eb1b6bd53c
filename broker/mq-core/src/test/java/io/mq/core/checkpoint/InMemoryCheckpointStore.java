package io.mq.core.checkpoint;

import io.mq.core.state.StateTables;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** A checkpoint store that keeps the checkpoint in a field instead of on disk. */
public final class InMemoryCheckpointStore implements CheckpointStore {

    private volatile StateImage saved;
    private volatile IOException failure;

    public InMemoryCheckpointStore() {
        this(StateImage.EMPTY);
    }

    /** Creates a store with the given content, which simulates the same disk after a restart. */
    public InMemoryCheckpointStore(StateImage saved) {
        this.saved = saved;
    }

    /** Makes later saves fail with the given exception, or succeed again if it is null. */
    public void failWith(IOException e) {
        failure = e;
    }

    @Override
    public StateImage load() {
        return saved;
    }

    @Override
    public void save(StateDelta delta) throws IOException {
        if (failure != null) {
            throw failure;
        }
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
    public void replace(StateImage image) throws IOException {
        if (failure != null) {
            throw failure;
        }
        saved = image;
    }

    @Override
    public void close() {}
}
