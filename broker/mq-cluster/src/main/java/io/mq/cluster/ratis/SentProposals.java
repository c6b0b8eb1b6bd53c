package io.mq.cluster.ratis;

import io.mq.core.journal.Proposal;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/**
 * Tracks the pending proposals that this node has forwarded to leaders on other nodes. A proposal succeeds when its
 * entry is committed and applied locally. The leader's response matters only if it reports a failure.
 *
 * <p>Thread-safe.
 */
final class SentProposals {

    /** Identifies this node in log entries. */
    private final ClientId self = ClientId.randomId();

    /** The pending proposals by call id. */
    private final Map<Long, Sent> sent = new ConcurrentHashMap<>();

    /** Whether new proposals are rejected. See {@link #suspend}. */
    private volatile boolean isSuspended;

    /** Like {@link #isSuspended}, for a cause that can overlap with a snapshot. */
    private volatile boolean isLagging;

    private record Sent(ProposalMessage proposed, String leader, boolean isCommitted) {}

    ClientId self() {
        return self;
    }

    /** Registers a proposal. Returns true if it may be sent, or false if it has been rejected. */
    boolean put(long call, ProposalMessage proposed, String leader) {
        sent.put(call, new Sent(proposed, leader, false));
        // Read the flags only once. Otherwise a concurrent change could let a rejected proposal be sent.
        boolean isRefused = isSuspended || isLagging;
        if (isRefused) {
            end(call, ProposalOutcome.NOT_READY, null);
        }
        return !isRefused;
    }

    /**
     * Fails all pending proposals with an unknown outcome, and rejects new proposals until {@link #resume}.
     *
     * <p>Called before this node fetches a snapshot. The node skips the entries that the snapshot covers, so a pending
     * proposal among them would never complete. Also, a snapshot can be installed only while no proposal is pending.
     * Also called when a full disk stops the log, because a pending proposal would block checkpoints.
     */
    void suspend(String why) {
        isSuspended = true;
        failPending(why);
    }

    void setLagging(boolean lagging) {
        isLagging = lagging;
        if (lagging) {
            failPending("this node lags, or cannot reach the leader");
        }
    }

    private void failPending(String why) {
        sent.keySet().forEach(call -> end(call, ProposalOutcome.UNKNOWN, new IOException(why)));
    }

    void resume() {
        isSuspended = false;
    }

    /**
     * Removes and returns the proposal that produced this log entry, or returns empty if no local caller is waiting for
     * the entry.
     */
    Optional<Proposal> take(StateMachineLogEntryProto entry) {
        if (sent.isEmpty() || !entry.getClientId().equals(self.toByteString())) {
            return Optional.empty();
        }
        return Optional.ofNullable(sent.remove(entry.getCallId()))
                .map(found -> found.proposed().proposal());
    }

    /**
     * Handles the leader's response, or the lack of a response. A committed proposal stays pending until it is applied.
     */
    void end(long call, ProposalOutcome outcome, Throwable cause) {
        if (outcome == ProposalOutcome.COMMITTED) {
            sent.computeIfPresent(call, (same, each) -> new Sent(each.proposed(), each.leader(), true));
        } else {
            Sent ended = sent.remove(call);
            if (ended != null) {
                ended.proposed().end(outcome, cause);
            }
        }
    }

    /**
     * Handles a leader change. Proposals sent to an earlier leader fail with an unknown outcome, because the new leader
     * may or may not commit them. Those that the earlier leader has reported as committed wait until {@link #onTermApplied}.
     */
    void onLeaderChanged(String leader) {
        sent.forEach((call, each) -> {
            if (!each.isCommitted() && !each.leader().equals(leader)) {
                end(call, ProposalOutcome.UNKNOWN, new IOException("the leader has changed"));
            }
        });
    }

    /**
     * Handles an applied entry of the given term. If that is the current term, all entries of earlier leaders have been
     * applied, so their pending proposals were lost in a rollback and would block checkpoints forever.
     */
    void onTermApplied(long term, DivisionInfo replica) {
        RaftPeerId leader = replica.getLeaderId();
        if (leader == null || term != replica.getCurrentTerm()) {
            return;
        }
        sent.forEach((call, each) -> {
            if (each.isCommitted() && !each.leader().equals(leader.toString())) {
                end(call, ProposalOutcome.UNKNOWN, new IOException("the new leader lacks the entry"));
            }
        });
    }
}
