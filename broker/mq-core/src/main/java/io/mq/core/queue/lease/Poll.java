package io.mq.core.queue.lease;

import io.mq.core.delivery.DownloadWaits;
import io.mq.core.error.BrokerException;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A single receive call (a long poll). The call collects ready messages from one partition after another. Once it has
 * at least one message, it does not wait for more to arrive.
 */
public final class Poll extends Member {
    /**
     * The maximum number of lease commands per call. This bounds the call's latency, because each command waits for a
     * group commit of the journal.
     */
    private static final int LEASES_MAX = 32;

    /** How long a call may exceed its requested wait time for another lease command or a download. */
    static final Duration EXTRA_WAIT_MAX = Duration.ofSeconds(2);

    private final CompletableFuture<LeasedBatch> answer;
    private final long endNanos;
    private final List<LeasedBatch.Share> shares = new ArrayList<>();
    private int messagesMax;
    private int messages;
    private int bytes;

    /** The error of the last lease command, or null if it succeeded. */
    private BrokerException failure;

    /** @param answer the call's result, which the caller cancels if the client disconnects */
    public Poll(
            QueueContext context,
            WorkRequest request,
            int messagesMax,
            Duration wait,
            CompletableFuture<LeasedBatch> answer) {
        super(context, request);
        this.messagesMax = messagesMax;
        this.answer = answer;
        this.endNanos = context.nanoTime() + wait.toNanos();
    }

    /** Thread-safe. */
    boolean isAnswered() {
        return answer.isDone();
    }

    private long overdueNanos() {
        return context.nanoTime() - endNanos;
    }

    @Override
    MemberCredit credit(Topic topic, boolean mayPipeline) {
        boolean isOver = answer.isDone()
                || shares.size() == LEASES_MAX
                || bytes >= QueueContext.BYTES_MAX
                || overdueNanos() >= EXTRA_WAIT_MAX.toNanos();
        return new MemberCredit(
                this,
                isOver || hasLeaseUnderWay() ? 0 : messagesMax - messages,
                QueueContext.BYTES_MAX - bytes,
                messages,
                shares.isEmpty(),
                false);
    }

    @Override
    void leased(Topic topic, LeasedBatch.Share share, LeaseTerms terms) {
        failure = null;
        if (share.granted().isEmpty()) {
            messagesMax = shares.isEmpty() ? messagesMax : 0;
            return;
        }
        shares.add(share);
        messages += share.granted().size();
        bytes += share.bytes();
        share.granted().forEach(each -> messagesMax = Math.min(messagesMax, each.isAlone() ? 1 : each.heldMax()));
    }

    @Override
    void leaseFailed(BrokerException reason) {
        failure = reason;
    }

    @Override
    boolean idle(Topic topic, boolean mayComeSoon, Optional<SegmentNotCachedException> miss) {
        long extraNanos = mayComeSoon || miss.isPresent() ? EXTRA_WAIT_MAX.toNanos() : 0;
        if (shares.isEmpty() && !answer.isDone() && overdueNanos() < extraNanos) {
            return true;
        }
        // After a miss, an empty response would wrongly say that no message is ready.
        end(topic, miss.map(DownloadWaits::errorOf).orElse(failure));
        return false;
    }

    @Override
    void end(Topic topic, BrokerException reason) {
        LeasedBatch leasedBatch = leasedBatch(topic, shares, shares.isEmpty() ? terms() : proposedTerms());
        if (reason != null && shares.isEmpty()) {
            answer.completeExceptionally(reason);
        } else if (!answer.complete(leasedBatch)) {
            leasedBatch.release();
        }
    }
}
