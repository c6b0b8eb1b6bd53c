package io.mq.core.journal;

import io.mq.core.command.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The interface through which {@link RaftJournal} uses a Raft implementation. A committed entry is on the disks of a
 * majority of the voters, and is never rolled back.
 *
 * <h2>Threads</h2>
 * {@link #propose} is called by a single thread, and may block. Any thread may call the other methods.
 */
public interface RaftLog extends Closeable {

    /**
     * The maximum size of a Raft log file before the log rolls over to a new file. The log purges old entries only by
     * deleting whole files.
     */
    int FILE_BYTES_MAX = 1 << 20;

    /** A factory that opens a Raft log. */
    interface Opener {

        /**
         * Opens the log. After this method returns, the replica receives all committed entries that follow the
         * replica's checkpoint.
         */
        RaftLog open(Replica replica) throws IOException;
    }

    /** The local replica, to which the Raft log applies entries. Called in log order, by one thread at a time. */
    interface Replica {

        /**
         * Applies a committed entry that was proposed by another node, or by this node before a restart.
         *
         * @param entry the proposer's {@link Proposal#entry()}, little-endian; not modified, and not used after the
         *     call
         * @throws RuntimeException if the replica's state can no longer be trusted; the node must then leave the quorum
         */
        void apply(LogPosition position, ByteBuffer entry);

        /** Applies a committed entry that this node proposed, even if the proposal's futures have already failed. */
        void apply(LogPosition position, Proposal own);

        /**
         * Installs a snapshot that covers all entries up to {@code position}. The replica ignores those entries if they
         * arrive later. Does nothing if the replica has already reached the position.
         *
         * <p>A replica needs a snapshot when it lags so far behind that the log no longer has its missing entries.
         *
         * @param change replaces the state while no entry is being applied; if it throws, the replica fails
         * @return the position of the last entry that the replica now contains
         */
        LogPosition install(LogPosition position, Change change) throws IOException;

        /** Reports that the Raft log can no longer be read or written, so this node will commit no more entries. */
        void fail(Throwable cause);
    }

    /** An action that replaces the replica's state with a snapshot. */
    @FunctionalInterface
    interface Change {
        void run() throws IOException;
    }

    /**
     * Submits a proposal for commit. The proposal is eventually applied, {@linkplain Proposal#refuse refused}, or
     * failed with an {@linkplain Proposal#failWithUnknownOutcome unknown outcome}.
     */
    void propose(Proposal proposal);

    /** Allows the log to purge all entries up to and including a position, because a checkpoint covers them. */
    void release(LogPosition through);

    /** Leaves the quorum, because this node's replica can no longer be trusted. Does not block. */
    void leave();
}
