package io.mq.core.queue;

import io.mq.core.error.BrokerException;
import io.mq.core.message.Topic;
import io.mq.core.queue.Member.Appetite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A single call that gathers what is ready in one partition after the other, and waits only for its first message. */
final class Poll extends Member {
    /** Each takes a round of a journal. */
    private static final int LEASES_MAX = 32;

    /** How long beyond its own time a call waits for a partition that is busy. */
    static final Duration TURN_MAX = Duration.ofSeconds(2);

    private final CompletableFuture<Parcel> answer;
    private final long endNanos;
    private final List<Parcel.Share> shares = new ArrayList<>();
    private int messagesMax;
    private int messages;
    private int bytes;

    /** Why the last lease has failed; null where it has not. */
    private BrokerException failure;

    /** @param answer its caller cancels it on going away */
    Poll(QueueContext context, WorkRequest request, int messagesMax, Duration wait, CompletableFuture<Parcel> answer) {
        super(context, request);
        this.messagesMax = messagesMax;
        this.answer = answer;
        this.endNanos = context.delivery().nanoClock().getAsLong() + wait.toNanos();
    }

    private long overdueNanos() {
        return context.delivery().nanoClock().getAsLong() - endNanos;
    }

    @Override
    Appetite appetite(Topic topic) {
        boolean isOver = answer.isDone()
                || shares.size() == LEASES_MAX
                || bytes >= QueueContext.BYTES_MAX
                || overdueNanos() >= TURN_MAX.toNanos();
        return new Appetite(
                this, isOver ? 0 : messagesMax - messages, QueueContext.BYTES_MAX - bytes, messages, shares.isEmpty());
    }

    @Override
    void leased(Topic topic, Parcel.Share share) {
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
    void missed(BrokerException reason) {
        failure = reason;
    }

    @Override
    boolean idle(Topic topic, boolean mayComeSoon) {
        if (shares.isEmpty() && !answer.isDone() && overdueNanos() < (mayComeSoon ? TURN_MAX.toNanos() : 0)) {
            return true;
        }
        end(topic, failure);
        return false;
    }

    @Override
    void end(Topic topic, BrokerException reason) {
        Parcel parcel = parcel(topic, shares);
        if (reason != null && shares.isEmpty()) {
            answer.completeExceptionally(reason);
        } else if (!answer.complete(parcel)) {
            parcel.release();
        }
    }
}
