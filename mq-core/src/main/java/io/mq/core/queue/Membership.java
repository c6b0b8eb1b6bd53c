package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.command.SettleCommand.Verb;
import io.mq.core.command.SettleCommand.Verdict;
import io.mq.core.delivery.MemberDescription;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Kind;
import io.mq.core.error.Reason;
import io.mq.core.message.Topic;
import io.mq.core.queue.Member.Appetite;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** A stream's part in a queue group. The public methods may be called by any thread and return at once. */
public final class Membership extends Member {
    /** A stream's pieces are small, since many may wait for their sockets. */
    private static final int BYTES_MAX = 128 << 10;

    /** Long enough for a worker that has only lost its connection to renew by another. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final Worker worker;
    private final OptionalInt prefetch;
    private final Instant joinedAt;

    /** Those in which it may hold something. */
    private final Set<Integer> partitions = new HashSet<>();

    /** Messages that it may hold, and that bear only so much company. */
    private final List<Suspect> suspects = new ArrayList<>();

    private volatile Dispatcher dispatcher;
    private volatile boolean hasRoom = true;

    private record Suspect(int partition, long offset, long leaseId, int heldMax) {}

    /** What becomes of the messages that a stream holds at its end. */
    public enum Parting {
        /** The consumer has said that it is through: they are released. */
        FINISHED,
        /** The consumer is gone: their leases end shortly. */
        GONE,
        /** The consumer is sent elsewhere: their leases stay. */
        SENT_AWAY
    }

    /** @param prefetch how many it holds at the most; empty for what its group says */
    Membership(QueueContext context, WorkRequest request, OptionalInt prefetch, Worker worker) {
        super(context, request);
        this.prefetch = prefetch;
        this.worker = worker;
        this.joinedAt = context.delivery().clock().instant();
    }

    void servedBy(Dispatcher serving) {
        dispatcher = serving;
    }

    /** The worker has more room. */
    public void resume() {
        dispatcher.wake();
    }

    public void leave(Parting parting) {
        dispatcher.remove(this, topic -> {
            // A dead connection may be noticed long after its worker has come back by another.
            if (parting == Parting.FINISHED || (parting == Parting.GONE && !dispatcher.hasStreamOf(request.name()))) {
                partitions.forEach(
                        partition -> backlog(topic, partition).ifPresent(backlog -> letGo(topic, backlog, parting)));
            }
        });
    }

    private void letGo(Topic topic, Backlog backlog, Parting parting) {
        boolean isGone = parting == Parting.GONE;
        long graceEnd = context.now() + GRACE.toMillis();
        context.settleUnanswered(
                topic,
                backlog.id(),
                backlog.leasedUnder(lease -> lease.memberId() == id).stream()
                        .filter(item -> !isGone || item.time() > graceEnd)
                        .map(item -> new Verdict(
                                item.offset(),
                                item.lease().orElseThrow().id(),
                                isGone ? Verb.RENEW : Verb.RELEASE,
                                Optional.of(GRACE),
                                ""))
                        .toList());
    }

    private Optional<Backlog> backlog(Topic topic, int partition) {
        return context.state().backlog(request.group(), topic, partition);
    }

    /** The state says what it holds: any node may have taken its verdicts. */
    @Override
    Appetite appetite(Topic topic) {
        int held = 0;
        for (Iterator<Integer> each = partitions.iterator(); each.hasNext(); ) {
            int there = backlog(topic, each.next())
                    .map(backlog -> backlog.heldBy(id))
                    .orElse(0);
            if (there == 0) {
                each.remove();
            }
            held += there;
        }
        suspects.removeIf(suspect -> !holds(topic, suspect));
        int heldMax = prefetch.orElseGet(
                () -> context.state().settings(request.group()).prefetch());
        for (Suspect suspect : suspects) {
            heldMax = Math.min(heldMax, suspect.heldMax);
        }
        int room = Math.min(Math.min(worker.room(), heldMax - held), QueueContext.MESSAGES_MAX);
        hasRoom = room > 0;
        return new Appetite(this, room, BYTES_MAX, held, true);
    }

    private boolean holds(Topic topic, Suspect suspect) {
        return backlog(topic, suspect.partition)
                .flatMap(backlog -> backlog.find(suspect.offset))
                .filter(item -> item.status() == Status.LEASED)
                .flatMap(Item::lease)
                .filter(lease -> lease.id() == suspect.leaseId)
                .isPresent();
    }

    @Override
    void leased(Topic topic, Parcel.Share share) {
        if (share.granted().isEmpty()) {
            return;
        }
        int partition = share.queue().partition().partition();
        partitions.add(partition);
        share.granted().stream()
                .filter(each -> each.heldMax() < Integer.MAX_VALUE)
                .forEach(each -> suspects.add(new Suspect(partition, each.offset(), share.leaseId(), each.heldMax())));
        worker.take(parcel(topic, List.of(share)));
    }

    /** A stream outlasts an election or a full disk, and is told of what will not pass. */
    @Override
    void missed(BrokerException reason) {
        Kind kind = reason.reason().kind();
        if (kind == Kind.DATA_LOSS || kind == Kind.INTERNAL || reason.reason() == Reason.JOURNAL_FAILED) {
            dispatcher.remove(this, topic -> end(topic, reason));
        }
    }

    @Override
    boolean idle(Topic topic, boolean mayComeSoon) {
        return true;
    }

    @Override
    void end(Topic topic, BrokerException reason) {
        worker.end(reason);
    }

    /** When messages were last ready. Any thread may ask. */
    boolean hasRoom() {
        return hasRoom;
    }

    MemberDescription describe() {
        return new MemberDescription(request.name(), request.client(), request.topic(), joinedAt, Map.of());
    }
}
