package io.mq.core.command;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Place;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state machine to which a journal applies its commands, in journal order.
 *
 * <h2>Durability</h2>
 * The journal normally makes a command durable before applying it, so the state machine need not fsync anything. Only
 * appends may be applied first and made durable afterwards, with {@link #forceIntoSegments}. That is safe because
 * readers cannot see an appended batch until {@link #reveal} is called.
 *
 * <h2>Threads</h2>
 * Called by one thread at a time.
 *
 * <h2>Failure</h2>
 * The state machine rejects a command by throwing a {@link io.mq.core.error.BrokerException}. Rejections must be
 * deterministic, like all other results. Any other exception means that the state can no longer be trusted, and stops
 * the journal.
 */
public interface StateMachine {

    /**
     * Returns the shard's {@linkplain FeatureLevels feature level}. The journal refuses commands that need a higher level. May
     * be called by any thread.
     */
    default int featureLevel() {
        return FeatureLevels.NEWEST;
    }

    /**
     * Applies a command and returns its result. {@code index} is the command's {@linkplain LogPosition journal index}.
     */
    <R> R apply(long index, Command<R> command);

    /** Passes a receipt for every batch that is stored from now on, while its command is being applied. */
    default void sendReceiptsTo(Consumer<Receipt> journal) {}

    /** Returns the end offset of every log that has ever had a message. */
    default List<Place> logEnds() {
        return List.of();
    }

    /** Called after all commands of a Raft log entry have been applied, with the entry's checksum. */
    default void entryApplied(long index, int crc) {}

    /** Called after a Raft log entry has been applied and {@linkplain #reveal revealed}. May block briefly. */
    default void betweenEntries(LogPosition applied) {}

    /**
     * Writes the batches appended since the last call to their segments, without fsync, and makes them visible to
     * readers.
     *
     * @return false if the disk is full; the batches then stay in memory, and the caller must retry later
     */
    boolean reveal();

    /**
     * Writes and fsyncs large pending batches directly into their segments, which is cheaper than also writing them to
     * the journal. The batches stay invisible to readers until {@link #reveal} is called.
     *
     * @param bytesMin a log with fewer pending bytes is skipped, because it is not worth an fsync of its own
     * @return an identity set of the fsynced batches, each of which can be journaled as a {@code PlacedAppendCommand}
     */
    default Set<RecordBatch> forceIntoSegments(int bytesMin) {
        return Set.of();
    }
}
