package io.mq.core.journal;

/** Receives journal events for metrics. The methods run on the journal's threads and must not block. */
public interface JournalListener {

    JournalListener NONE = (commands, bytes, placedBytes, nanos) -> {};

    /**
     * Called on a single node when a group commit has become durable.
     *
     * @param bytes the number of bytes written to the journal
     * @param placedBytes the size of the batches that were fsynced directly into their segments
     * @param forceNanos the time spent on the journal's fsync, plus the time spent writing and fsyncing batches
     *     directly to segments
     */
    void groupCommitSynced(int commands, int bytes, long placedBytes, long forceNanos);

    /**
     * Called when a Raft log entry has been applied, regardless of which node proposed it.
     *
     * @param bytes the size of the entry
     */
    default void entryApplied(int commands, int bytes) {}

    /** Called when an entry proposed by this node has been committed and applied, {@code nanos} after its proposal. */
    default void entryCommitted(long nanos) {}
}
