package io.mq.cluster.ratis;

import io.mq.core.journal.Proposal;
import java.io.IOException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Wraps a local proposal as a Ratis message. Ratis passes the same object to the state machine after the commit. */
final class ProposalMessage extends AppendedMessage {

    private final Proposal proposal;

    ProposalMessage(Proposal proposal) {
        super(UnsafeByteOperations.unsafeWrap(proposal.entry()));
        this.proposal = proposal;
    }

    Proposal proposal() {
        return proposal;
    }

    /**
     * Handles Ratis's final result by failing the proposal if the request failed. Success needs no handling here,
     * because the proposal was completed when its entry was applied.
     */
    void end(RaftClientReply reply, Throwable thrown) {
        end(ProposalOutcome.of(reply, thrown, isAppended()), ProposalOutcome.failure(reply, thrown));
    }

    /** @param cause the local failure, or null if another node reported the outcome */
    void end(ProposalOutcome outcome, Throwable cause) {
        if (outcome == ProposalOutcome.UNKNOWN) {
            proposal.failWithUnknownOutcome(
                    cause == null ? new IOException("the leader does not know the outcome") : cause);
        } else if (outcome != ProposalOutcome.COMMITTED) {
            proposal.refuse(outcome.refusal(cause));
        }
    }
}
