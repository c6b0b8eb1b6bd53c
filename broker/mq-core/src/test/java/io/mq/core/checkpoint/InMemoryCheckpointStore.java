package io.mq.core.checkpoint;

import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.util.function.BiConsumer;

/** A {@link HeapCheckpointStore} whose saves can fail. */
public final class InMemoryCheckpointStore implements CheckpointStore {

    private final HeapCheckpointStore store;
    private volatile IOException failure;

    public InMemoryCheckpointStore() {
        this(StateImage.EMPTY);
    }

    /** Creates a store with the given content, which simulates the same disk after a restart. */
    public InMemoryCheckpointStore(StateImage saved) {
        this.store = new HeapCheckpointStore(saved);
    }

    /** Makes later saves fail with the given exception, or succeed again if it is null. */
    public void failWith(IOException e) {
        failure = e;
    }

    @Override
    public StateImage load() {
        return store.load();
    }

    @Override
    public <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) {
        store.scan(table, visitor);
    }

    @Override
    public void save(StateDelta delta) throws IOException {
        if (failure != null) {
            throw failure;
        }
        store.save(delta);
    }

    @Override
    public void replace(StateImage image) throws IOException {
        if (failure != null) {
            throw failure;
        }
        store.replace(image);
    }

    @Override
    public void close() {}
}
