package io.mq.core.journal;

import io.mq.batch.Records;
import io.mq.core.command.LogPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated Raft log that all members share. It never loses a committed entry. The leader's proposals commit
 * immediately, unless the test asks for an {@linkplain #leaveInDoubt unknown outcome}. Followers receive entries only
 * when the test calls {@code deliver}.
 *
 * <p>Thread-safe.
 */
public final class SimulatedRaftLog {

    /** Guarded by {@code this}. */
    private final List<Committed> entries = new ArrayList<>();

    /** Guarded by {@code this}. */
    private LogPosition last = new LogPosition(1, 0);

    /** Guarded by {@code this}. */
    private Member leader;

    /** Guarded by {@code this}. */
    private long firstIndex = 1;

    /**
     * Normally null. Otherwise the next proposal fails with {@code OUTCOME_UNKNOWN}, and is actually committed (true)
     * or lost (false). Guarded by {@code this}.
     */
    private Boolean isUnansweredCommitted;

    private volatile Runnable beforeProposal = () -> {};

    private record Committed(LogPosition position, ByteBuffer entry) {}

    /** One node's view of the log. */
    public final class Member implements RaftLog {
        private volatile LogPosition released;

        private final Replica replica;

        /** Guarded by the log. The number of entries that the replica has applied. */
        private int applied;

        private Member(Replica replica, int applied) {
            this.replica = replica;
            this.applied = applied;
        }

        @Override
        public void propose(Proposal proposal) {
            beforeProposal.run();
            synchronized (SimulatedRaftLog.this) {
                if (leader != this) {
                    proposal.refuse(BrokerException.of(Reason.NOT_LEADER, "another leads"));
                    return;
                }
                Boolean isCommitted = isUnansweredCommitted;
                isUnansweredCommitted = null;
                if (isCommitted != null && !isCommitted) {
                    proposal.failWithUnknownOutcome(new IOException("the leader was deposed"));
                    return;
                }
                last = new LogPosition(last.term(), last.index() + 1);
                ByteBuffer copy = ByteBuffer.allocate(proposal.size()).order(ByteOrder.LITTLE_ENDIAN);
                entries.add(new Committed(last, copy.put(proposal.entry()).flip()));
                if (isCommitted != null) {
                    deliver(1);
                    proposal.failWithUnknownOutcome(new IOException("the leader was deposed"));
                    return;
                }
                applied++;
                replica.apply(last, proposal);
            }
        }

        /** Applies up to {@code count} missing entries to the replica. */
        public void deliver(int count) {
            synchronized (SimulatedRaftLog.this) {
                for (int i = 0; i < count && applied < entries.size(); i++) {
                    Committed next = entries.get(applied++);
                    replica.apply(next.position, next.entry.duplicate().order(ByteOrder.LITTLE_ENDIAN));
                }
            }
        }

        /** Applies all missing entries, and makes this member the leader in a new term. */
        public void lead() {
            synchronized (SimulatedRaftLog.this) {
                deliver(Integer.MAX_VALUE);
                // Skip one index, because a real Raft leader starts its term with an entry that has no commands.
                last = new LogPosition(last.term() + 1, last.index() + 1);
                leader = this;
            }
        }

        public Replica replica() {
            return replica;
        }

        /** Skips the entries up to the given position, which the replica already has. */
        public void skipTo(LogPosition position) {
            synchronized (SimulatedRaftLog.this) {
                applied = Math.max(applied, entriesUpTo(position));
            }
        }

        @Override
        public void release(LogPosition through) {
            released = through;
        }

        /** Returns the position of the last release since the previous call, or null. */
        public LogPosition takeReleased() {
            LogPosition last = released;
            released = null;
            return last;
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }

    /** Sets what the proposing thread does first, such as waiting for the time of a Raft round. */
    public void setBeforeProposal(Runnable action) {
        beforeProposal = action;
    }

    /** Simulates a deposed leader: the next proposal is committed or lost, and its proposer does not learn which. */
    public synchronized void leaveInDoubt(boolean isCommitted) {
        isUnansweredCommitted = isCommitted;
    }

    /** Opens the log for a node whose checkpoint holds everything up to this position. */
    public synchronized Member join(RaftLog.Replica replica, LogPosition checkpoint) {
        if (checkpoint.index() > last.index()) {
            // The checkpoint comes from a restore, so the log starts after it.
            last = new LogPosition(last.term(), checkpoint.index());
            firstIndex = checkpoint.index() + 1;
        }
        return new Member(replica, entriesUpTo(checkpoint));
    }

    /** Visits all entries, including the empty one that starts each term, as {@code mq recover} reads them. */
    public synchronized void read(JournalSalvage.Visitor visitor) throws IOException {
        long index = firstIndex;
        for (Committed each : entries) {
            while (index < each.position.index()) {
                visitor.visit(index++, List.of());
            }
            if (!JournalSalvage.tryVisit(index++, Records.content(each.entry), visitor)) {
                throw new IllegalStateException("entry %s is damaged".formatted(each.position));
            }
        }
    }

    private int entriesUpTo(LogPosition position) {
        return (int) entries.stream()
                .filter(entry -> entry.position.index() <= position.index())
                .count();
    }
}
