package io.mq.core.checkpoint;

import io.mq.core.state.StateDelta;
import io.mq.core.state.StateImage;
import io.mq.core.state.StateTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * Keeps the last checkpoint.
 *
 * <h2>Durability</h2>
 * {@link #save} is one transaction: when it returns, the change is on disk as a whole; when it fails or the machine
 * stops, nothing of it is.
 *
 * <h2>Threads</h2>
 * One thread at a time.
 *
 * <h2>Failure</h2>
 * A failed save may be repeated, alone or together with later changes. A damaged store throws {@link
 * io.mq.core.file.CorruptFileException}.
 */
public interface CheckpointStore extends Closeable {

    /** Opens the store in a directory of its own. */
    @FunctionalInterface
    interface Opener {
        CheckpointStore open(Path directory) throws IOException;
    }

    /** False until the first save has created the store: a start that is refused leaves no empty one behind. */
    default boolean exists() {
        return true;
    }

    /** All that was saved; {@link StateImage#EMPTY} in a new store. */
    StateImage load() throws IOException;

    /** Passes each saved row of a table to a visitor. A store on disk does so without keeping the rows on the heap. */
    default <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) throws IOException {
        load().rows(table).forEach(visitor);
    }

    void save(StateDelta delta) throws IOException;

    /** Saves this in place of everything there is; as {@link #save}, one transaction. */
    void replace(StateImage image) throws IOException;

    /** May be called twice. */
    @Override
    void close() throws IOException;
}
