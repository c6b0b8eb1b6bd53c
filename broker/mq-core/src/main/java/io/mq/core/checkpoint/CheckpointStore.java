package io.mq.core.checkpoint;

import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * Stores a shard's latest checkpoint.
 *
 * <h2>Durability</h2>
 *
 * {@link #save} is a single transaction. When it returns, the whole change is on disk. If it fails or the machine
 * crashes first, none of the change is stored.
 *
 * <h2>Threads</h2>
 *
 * Only one thread at a time may use a store.
 *
 * <h2>Failure</h2>
 *
 * A failed save may be retried, alone or merged with later changes. If any part of the store is corrupt, the first
 * access throws {@link io.mq.core.file.CorruptFileException}, whichever part it needs. A full disk causes a
 * {@link io.mq.core.file.DiskFullException}.
 */
public interface CheckpointStore extends Closeable {

    /** Opens a checkpoint store in its dedicated directory. */
    @FunctionalInterface
    interface Opener {
        CheckpointStore open(Path directory) throws IOException;
    }

    /**
     * Returns whether the store exists on disk. A store is created by its first save, not by opening it, so that a
     * failed startup does not leave an empty store behind.
     */
    default boolean exists() {
        return true;
    }

    /** Loads the saved state. Returns {@link StateImage#EMPTY} for a new store. */
    StateImage load() throws IOException;

    /**
     * Passes each saved row of a table to a visitor. A disk-based store streams the rows instead of loading them all
     * into the heap.
     */
    default <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) throws IOException {
        load().rows(table).forEach(visitor);
    }

    void save(StateDelta delta) throws IOException;

    /** Replaces the entire contents of the store, in a single transaction. */
    void replace(StateImage image) throws IOException;

    /** Closes the store. Idempotent. */
    @Override
    void close() throws IOException;
}
