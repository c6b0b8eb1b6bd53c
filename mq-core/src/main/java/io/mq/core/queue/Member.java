package io.mq.core.queue;

import io.mq.core.command.LeaseCommand.Want;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Topic;
import java.time.Duration;
import java.util.List;

/** Somebody who waits for messages of a queue: a stream or a single call. Confined to its {@link Dispatcher}'s turns. */
abstract class Member {
    final QueueContext context;
    final WorkRequest request;
    final long id;

    /** Whether a lease for it is under way. One at a time, since what it may get depends on what it holds. */
    boolean isServed;

    Member(QueueContext context, WorkRequest request) {
        this.context = context;
        this.request = request;
        this.id = context.random().nextLong();
    }

    /**
     * What it can take at the moment.
     *
     * @param held and {@code isNewBatch} as in {@link Want}
     */
    record Appetite(Member member, int messages, int bytes, int held, boolean isNewBatch) {
        Appetite holdingNothing() {
            return new Appetite(member, messages, bytes, 0, isNewBatch);
        }
    }

    abstract Appetite appetite(Topic topic);

    abstract void leased(Topic topic, Parcel.Share share);

    /** A lease for it has failed; another may follow. */
    abstract void missed(BrokerException reason);

    /**
     * Says that nothing is leased for it for now.
     *
     * @param mayComeSoon whether there are messages that it only has to wait its turn for
     * @return whether it stays
     */
    abstract boolean idle(Topic topic, boolean mayComeSoon);

    abstract void end(Topic topic, BrokerException reason);

    final Duration lease() {
        return request.lease()
                .orElseGet(() -> context.state().settings(request.group()).lease());
    }

    final Parcel parcel(Topic topic, List<Parcel.Share> shares) {
        return new Parcel(context, topic, lease(), shares, request.permissionCheck());
    }
}
