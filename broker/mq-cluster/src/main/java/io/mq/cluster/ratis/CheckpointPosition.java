package io.mq.cluster.ratis;

import io.mq.core.command.LogPosition;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;

/**
 * Presents mq's checkpoints to Ratis as snapshots without files. The same instance is used when a shard's Raft log is
 * reopened.
 *
 * <p>A new checkpoint is not reported to Ratis right away. It is reported only when Ratis opens the log, takes a
 * snapshot, or has installed a snapshot. This keeps the reported position from getting ahead of the applied index,
 * which would let Ratis purge entries that have not been applied.
 *
 * <p>Thread-safe.
 */
final class CheckpointPosition implements StateMachineStorage {

    /** The position before a log's first entry. */
    static final TermIndex NONE = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);

    /** The position of the newest checkpoint on disk. Guarded by {@code this}, as is {@link #purgeIndexMax}. */
    private TermIndex durable = NONE;

    /** The highest index that may be purged. Followers still need the later entries. */
    private long purgeIndexMax = RaftLog.INVALID_LOG_INDEX;

    /** The position that is reported to Ratis as the latest snapshot. */
    private volatile TermIndex reported = NONE;

    private record Snapshot(TermIndex getTermIndex) implements SnapshotInfo {
        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    CheckpointPosition(LogPosition position) {
        advance(position);
    }

    /** Records that a checkpoint on disk covers all entries up to this position. */
    synchronized void advance(LogPosition position) {
        if (!position.equals(LogPosition.START) && position.index() > durable.getIndex()) {
            durable = TermIndex.valueOf(position.term(), position.index());
        }
    }

    synchronized TermIndex durable() {
        return durable;
    }

    /** Keeps the entries after this index in the log, even if a checkpoint covers them. */
    synchronized void retainAfter(long index) {
        purgeIndexMax = index;
    }

    /**
     * Makes Ratis resume after the checkpoint or after the last applied entry, whichever is later.
     *
     * @return the last entry that Ratis must skip
     */
    synchronized TermIndex resumeAfter(TermIndex applied) {
        reported = applied.getIndex() > durable.getIndex() ? applied : durable;
        return reported;
    }

    /**
     * Advances the snapshot position that Ratis sees to the last entry that may be purged.
     *
     * <p>Does nothing if the checkpoint is ahead of the applied index, because such a checkpoint was fetched from a
     * leader and Ratis has not installed it yet. Also does nothing if the position would move backwards, because Ratis
     * would then close the log.
     *
     * @param terms looks up the term of an applied entry
     * @return the index up to which Ratis may purge, or {@link RaftLog#INVALID_LOG_INDEX} to purge nothing
     */
    synchronized long takeSnapshot(long appliedIndex, LongFunction<OptionalLong> terms) {
        long index = Math.min(durable.getIndex(), purgeIndexMax);
        OptionalLong term = terms.apply(index);
        if (durable.getIndex() > appliedIndex || index < reported.getIndex() || term.isEmpty()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        reported = TermIndex.valueOf(term.getAsLong(), index);
        return index;
    }

    /** Like {@link #takeSnapshot}, but keeps no entries for followers. */
    synchronized long takeWholeSnapshot(long appliedIndex, LongFunction<OptionalLong> terms) {
        retainAfter(durable.getIndex());
        return takeSnapshot(appliedIndex, terms);
    }

    /** Returns the last entry that may be purged and that Ratis already considers part of a snapshot. */
    synchronized long purgeableIndex() {
        return Math.min(reported.getIndex(), Math.min(durable.getIndex(), purgeIndexMax));
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        TermIndex current = reported;
        return current.getIndex() == RaftLog.INVALID_LOG_INDEX ? null : new Snapshot(current);
    }

    @Override
    public void init(RaftStorage storage) {
        // Nothing to initialize, because checkpoints are stored outside the Ratis directory.
    }

    @Override
    public void format() {
        // Nothing to format, because checkpoints are stored outside the Ratis directory.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
        // Each checkpoint replaces the previous checkpoint, so there is nothing to clean up.
    }
}
