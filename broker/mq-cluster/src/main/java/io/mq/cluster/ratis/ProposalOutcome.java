package io.mq.cluster.ratis;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.file.DiskFullException;
import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * The outcome of a Raft proposal. Every value except {@link #COMMITTED} and {@link #UNKNOWN} guarantees that the
 * proposal was not committed and never will be.
 *
 * <p>Nodes exchange the ordinals, so new constants must be added at the end.
 */
public enum ProposalOutcome {
    COMMITTED,
    UNKNOWN,
    NOT_LEADING,
    NOT_READY,
    BUSY,
    DISK_FULL,
    ENDED;

    /** The retry delay suggested to clients, which is about the duration of an election. */
    private static final Duration RETRY = Duration.ofMillis(500);

    /**
     * @param reply the reply from Ratis, or null if Ratis threw
     * @param thrown the exception from Ratis, or null if Ratis replied
     * @param isAppended whether Ratis had started to append the proposal
     */
    static ProposalOutcome of(RaftClientReply reply, Throwable thrown, boolean isAppended) {
        Throwable failure = failure(reply, thrown);
        if (failure == null) {
            return COMMITTED;
        } else if (isAppended) {
            return UNKNOWN;
        } else if (failure instanceof NotLeaderException) {
            return NOT_LEADING;
        } else if (isPause(failure) || failure instanceof ServerNotReadyException) {
            return NOT_READY;
        }
        if (failure instanceof DiskFullException) {
            return DISK_FULL;
        }
        return failure instanceof ResourceUnavailableException ? BUSY : ENDED;
    }

    /**
     * Returns whether the leader rejected the request only temporarily, because it was just elected or is transferring
     * leadership.
     */
    static boolean isPause(Throwable failure) {
        return failure instanceof LeaderNotReadyException || failure instanceof LeaderSteppingDownException;
    }

    /** Returns the failure of a Ratis request, or null if the request succeeded. */
    static Throwable failure(RaftClientReply reply, Throwable thrown) {
        if (reply != null) {
            return reply.isSuccess() ? null : reply.getException();
        }
        return Failures.cause(thrown);
    }

    /**
     * Returns the error for the callers of a rejected proposal.
     *
     * @param cause null if the failure occurred on another node
     */
    BrokerException refusal(Throwable cause) {
        return switch (this) {
            case NOT_LEADING ->
                caused(Reason.NOT_LEADER, "this node does not lead the shard; %s".formatted(leader(cause)), cause)
                        .retryAfter(RETRY);
            case NOT_READY ->
                caused(
                                Reason.NOT_LEADER,
                                "the shard's leader was just elected, or is transferring leadership; retry shortly",
                                cause)
                        .retryAfter(RETRY);
            case BUSY ->
                caused(
                                Reason.BROKER_BUSY,
                                "too much data is waiting to be replicated; send less at a time or retry later",
                                cause)
                        .retryAfter(RETRY);
            case DISK_FULL ->
                caused(
                                Reason.DISK_FULL,
                                "the disk of the shard's leader is full; delete topics or messages, or add disk space",
                                cause)
                        .retryAfter(RETRY);
            default ->
                caused(
                        Reason.JOURNAL_FAILED,
                        "the leader or this node no longer participates in the shard%s; use another node"
                                .formatted(cause == null ? "" : " (" + cause + ")"),
                        cause);
        };
    }

    private static BrokerException caused(Reason reason, String text, Throwable cause) {
        return cause == null ? BrokerException.of(reason, text) : BrokerException.caused(reason, text, cause);
    }

    private static String leader(Throwable cause) {
        if (cause instanceof NotLeaderException notLeader && notLeader.getSuggestedLeader() != null) {
            // A peer id is the node id with a suffix that users never see.
            return "retry, because node '%s' has taken over"
                    .formatted(notLeader.getSuggestedLeader().getId().toString().replaceFirst("\\.[^.]*$", ""));
        }
        return "no leader is known at the moment, so wait for the election";
    }

    @SuppressWarnings("EnumOrdinal") // Released versions already send the ordinal to other nodes.
    public byte[] encoded() {
        return new byte[] {(byte) ordinal()};
    }

    /** @throws IOException if this version does not know the encoded outcome */
    static ProposalOutcome decode(byte[] bytes) throws IOException {
        if (bytes.length != 1 || bytes[0] < 0 || bytes[0] >= values().length) {
            throw new IOException("the leader reported an unrecognized proposal outcome; upgrade this node");
        }
        return values()[bytes[0]];
    }
}
