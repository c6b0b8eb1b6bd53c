package io.mq.ejb.ratis;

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
 * Presents mq's checkpoints to Ratis as snapshots without files. One instance lasts for all openings of a shard's log.
 *
 * <p>Ratis learns of a checkpoint only where it expects a new snapshot: when it opens the log, takes a snapshot, or has installed
 * one. So its snapshot is never ahead of what it has applied, and it purges no entry that it has yet to apply.
 *
 * <p>Safe for use by several threads.
 */
final class CheckpointPosition implements StateMachineStorage {

    /** The position before a log's first entry. */
    static final TermIndex NONE = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);

    /** Of the newest checkpoint on disk. Guarded by {@code this}, as is {@link #purgeIndexMax}. */
    private TermIndex durable = NONE;

    /** Followers still need the entries after this index. */
    private long purgeIndexMax = RaftLog.INVALID_LOG_INDEX;

    /** What Ratis takes for its latest snapshot. */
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

    /** Records that a checkpoint on disk holds everything up to this position. */
    synchronized void advance(LogPosition position) {
        if (!position.equals(LogPosition.START) && position.index() > durable.getIndex()) {
            durable = TermIndex.valueOf(position.term(), position.index());
        }
    }

    synchronized TermIndex durable() {
        return durable;
    }

    /** Keeps the entries after this index in the log, even where a checkpoint holds them. */
    synchronized void retainAfter(long index) {
        purgeIndexMax = index;
    }

    /**
     * Has Ratis continue after the checkpoint, or after what the replica has applied if that is more.
     *
     * @return the last entry that Ratis is not to apply
     */
    synchronized TermIndex resumeAfter(TermIndex applied) {
        reported = applied.getIndex() > durable.getIndex() ? applied : durable;
        return reported;
    }

    /**
     * Advances the snapshot as far as the log may be purged. A checkpoint that is ahead of Ratis was fetched from a leader, and is
     * left for Ratis to install. The snapshot never moves back: Ratis would close the log.
     *
     * @param terms gives the term of an applied entry
     * @return the index up to which Ratis is to purge; {@link RaftLog#INVALID_LOG_INDEX} to purge nothing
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

    static SnapshotInfo snapshot(TermIndex position) {
        return new Snapshot(position);
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        TermIndex current = reported;
        return current.getIndex() == RaftLog.INVALID_LOG_INDEX ? null : new Snapshot(current);
    }

    @Override
    public void init(RaftStorage storage) {
        // Nothing of it is in the engine's directory.
    }

    @Override
    public void format() {
        // Nothing of it is in the engine's directory.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
        // A checkpoint replaces the one before it.
    }
}
