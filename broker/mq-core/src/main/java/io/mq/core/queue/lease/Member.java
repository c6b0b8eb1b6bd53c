package io.mq.core.queue.lease;

import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.error.BrokerException;
import io.mq.core.filter.Filter;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * A consumer that waits for messages from a queue group: either a stream or a single receive call. Accessed only by the
 * serialized tasks of its {@link Dispatcher}.
 */
public abstract class Member {
    final QueueContext context;
    public final WorkRequest request;
    final long id;

    final MemberLeases leases;
    final Withdrawals withdrawals;

    /** The partitions in which the {@link LeasePlanner} has found nothing for this member's current request. */
    final BitSet exhaustedPartitions = new BitSet();

    /**
     * The partitions whose due leases, delays and TTLs have been processed during the current request. The request does
     * not wait for later ones, because in a busy queue something is always due.
     */
    final BitSet timeoutsProcessed = new BitSet();

    private long reservedBytes;

    /** The terms of the last proposed lease, or null. The group's settings may change before it is delivered. */
    private LeaseTerms proposedTerms;

    Member(QueueContext context, WorkRequest request) {
        this.context = context;
        this.request = request;
        this.id = context.random().nextLong();
        this.leases = new MemberLeases(context, this);
        this.withdrawals = new Withdrawals(request.takesKeyRuns());
    }

    /**
     * The number of messages and bytes that a member can accept now. As in {@link LeaseDemand}, {@code held} is the
     * number of messages already leased to the member. {@code isNewBatch} is true if the next message starts a new
     * delivery batch, in which case that message may exceed {@code bytes}. With {@code mayPipeline}, another lease may be
     * proposed before this one is granted.
     */
    record MemberCredit(Member member, int messages, int bytes, int held, boolean isNewBatch, boolean mayPipeline) {
        MemberCredit atMost(int messagesMax) {
            return new MemberCredit(member, Math.min(messages, messagesMax), bytes, held, isNewBatch, mayPipeline);
        }

        MemberCredit holdingNothing() {
            return new MemberCredit(member, messages, bytes, 0, isNewBatch, mayPipeline);
        }

        LeaseDemand demand(int messagesMax) {
            Lease lease = member.newLease();
            return new LeaseDemand(lease, messagesMax, bytes, held, isNewBatch, member.request.takesKeyRuns());
        }
    }

    /** Reserves the memory for the member's selector, or throws {@code LIMIT_REACHED}. */
    final void reserveMemory(Topic topic) {
        reservedBytes = selectionBytes(topic, request.selection().selector());
        context.memory().reserveSelection(reservedBytes);
    }

    static long selectionBytes(Topic topic, Filter selector) {
        return selector.isAll()
                ? 0
                : selector.heapBytes() + (long) topic.partitions() * SelectionIndex.emptyHeapBytes(selector);
    }

    final void releaseMemory() {
        context.memory().chargeSelections(-reservedBytes);
    }

    /** Called before the dispatcher looks for messages, and so before each call to {@link #idle}. */
    void beginStep() {
        leases.handOver();
    }

    /** Called periodically with the text from {@link HoldReasons}. */
    void held(String reason) {}

    /**
     * Called while the isolation of a suspected poison message keeps messages from this member. Returns true if the
     * messages that it holds evidently do not crash it, so that they need not count.
     */
    boolean isExemptFromIsolation(int held, boolean isLastAttempt) {
        return false;
    }

    /** Returns whether this member may get the messages that wait behind a lease because of their key. */
    boolean continues(Lease lease) {
        return lease.memberId() == id;
    }

    /** @param mayPipeline false if the member must have no credit while it has a lease under way */
    abstract MemberCredit credit(Topic topic, boolean mayPipeline);

    boolean hasLeaseUnderWay() {
        return !leases.isEmpty();
    }

    /** Returns whether only a new message can change anything for this member. */
    boolean isResting() {
        return false;
    }

    /** Returns whether the broker limits the member's unsettled messages, so that an ack gives it credit. */
    boolean hasPrefetch() {
        return false;
    }

    /** @param held the number of unsettled messages that the lease's demand has assumed */
    MemberLeases.Turn turnOf(LeasedBatch.Share share, int held) {
        return MemberLeases.Turn.NOW;
    }

    abstract void leased(Topic topic, LeasedBatch.Share share, LeaseTerms terms);

    /** Called when a lease command for this member has failed. The dispatcher may try again. */
    abstract void leaseFailed(BrokerException reason);

    /**
     * Called when the dispatcher has nothing to lease to this member at the moment.
     *
     * @param mayComeSoon true if a partition has messages, but must first complete its current lease command or
     *     test them against the selector
     * @param miss present if a partition has messages that must first be downloaded from tiered storage
     * @return true to keep waiting, false to be removed from the dispatcher
     */
    abstract boolean idle(Topic topic, boolean mayComeSoon, Optional<SegmentNotCachedException> miss);

    abstract void end(Topic topic, BrokerException reason);

    final Duration lease() {
        return request.lease()
                .orElseGet(() -> context.state().settings(request.group()).lease());
    }

    /** Returns the terms that a lease would have now. Thread-safe. */
    public final LeaseTerms terms() {
        GroupSettings settings = context.state().settings(request.group());
        return new LeaseTerms(
                request.lease().orElseGet(settings::lease),
                settings.timeLimit(),
                settings.retries().shownMaxAttempts());
    }

    private Lease newLease() {
        proposedTerms = terms();
        long deadline = proposedTerms
                .timeLimit()
                .map(limit -> context.now() + limit.toMillis())
                .orElse(Lease.NO_DEADLINE);
        return new Lease(
                context.random().nextLong(),
                id,
                request.name(),
                proposedTerms.duration().toMillis(),
                deadline);
    }

    final LeaseTerms proposedTerms() {
        return proposedTerms;
    }

    final LeasedBatch leasedBatch(Topic topic, List<LeasedBatch.Share> shares, LeaseTerms terms) {
        return new LeasedBatch(context, topic, terms, shares, withdrawals, request.permissionCheck());
    }

    /** Returns whether the member still waits for something that may never succeed, such as a download. */
    boolean mayAwaitRecovery() {
        return true;
    }
}
