package io.mq.core.queue;

import io.mq.core.command.LeaseCommand.LeaseDemand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Topic;
import io.mq.core.storage.SegmentNotCachedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A consumer that waits for messages from a queue group: either a stream or a single receive call. Accessed only by the
 * serialized tasks of its {@link Dispatcher}.
 */
abstract class Member {
    final QueueContext context;
    final WorkRequest request;
    final long id;

    /**
     * Whether a lease command for this member is in flight. Only one is allowed at a time, because the member's credit
     * depends on the messages that it already holds.
     */
    boolean hasLeaseInFlight;

    Member(QueueContext context, WorkRequest request) {
        this.context = context;
        this.request = request;
        this.id = context.random().nextLong();
    }

    /**
     * The number of messages and bytes that a member can accept now. As in {@link LeaseDemand}, {@code held} is the
     * number of messages already leased to the member. {@code isNewBatch} is true if the next message starts a new
     * delivery batch, in which case that message may exceed {@code bytes}.
     */
    record MemberCredit(Member member, int messages, int bytes, int held, boolean isNewBatch) {
        MemberCredit holdingNothing() {
            return new MemberCredit(member, messages, bytes, 0, isNewBatch);
        }
    }

    abstract MemberCredit credit(Topic topic);

    abstract void leased(Topic topic, LeasedBatch.Share share);

    /** Called when a lease command for this member has failed. The dispatcher may try again. */
    abstract void leaseFailed(BrokerException reason);

    /**
     * Called when the dispatcher has nothing to lease to this member at the moment.
     *
     * @param mayComeSoon true if a partition has messages, but must first complete its current lease command
     * @param miss present if a partition has messages that must first be downloaded from tiered storage
     * @return true to keep waiting, false to be removed from the dispatcher
     */
    abstract boolean idle(Topic topic, boolean mayComeSoon, Optional<SegmentNotCachedException> miss);

    abstract void end(Topic topic, BrokerException reason);

    final Duration lease() {
        return request.lease()
                .orElseGet(() -> context.state().settings(request.group()).lease());
    }

    final LeasedBatch leasedBatch(Topic topic, List<LeasedBatch.Share> shares) {
        return new LeasedBatch(context, topic, lease(), shares, request.permissionCheck());
    }
}
