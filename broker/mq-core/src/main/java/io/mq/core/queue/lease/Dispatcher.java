package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.Status;
import io.mq.core.backlog.UnreadBatches;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.queue.lease.OfferFinder.Coverage;
import io.mq.core.queue.lease.Offers.Offer;
import io.mq.core.queue.scan.QueueScans;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Distributes the messages of one topic among the members of a queue group that are waiting on this node. The
 * dispatcher only proposes lease commands, and the state machine decides who gets which message, so several nodes can
 * safely dispatch at once. A lease command can serve several members, and is planned on a {@link Forecast}, so
 * that it need not wait for the commands before it.
 *
 * <p>While any member has a {@link Selection}, a {@link LeasePlanner} builds the commands, and otherwise a
 * {@link PlainLeasePlanner}.
 *
 * <p>Thread-safe: all work is serialized through {@link SerialQueueExecutor}.
 */
public final class Dispatcher {

    /** How long a lease command in flight may keep the less urgent messages of other partitions waiting. */
    private static final long URGENT_WAIT_NANOS = Duration.ofMillis(500).toNanos();

    /** How many more offers than members a round looks for, since an offer may suit no member. */
    private static final int SPARE_OFFERS = 16;

    private final QueueContext context;
    private final Throttles throttles;
    private final QueueScans scans;
    private final String group;
    private final Consumer<Member> onLeft;
    private final SerialQueueExecutor serialExecutor;

    /** The members, ordered so that the one that has waited longest comes first. */
    private final Set<Member> members = new LinkedHashSet<>();

    private final OfferFinder finder;

    private volatile Topic topic;
    private int firstPartition;

    /** The number of members whose selection is not plain. */
    private int selective;

    /** Whether the last step used up its budget in a search for matching messages. */
    private volatile boolean isSearching;

    /** The number of members that {@linkplain Member#hasPrefetch have a prefetch limit}. */
    private int prefetching;

    /** Whether the last offers left a member without a lease. Its selector or its keys may need other partitions. */
    private boolean hasUnserved;

    /** Whether the last proposal has left both credit and messages for another. */
    private boolean mayLeaseMore;

    /** Whether the last step found so few unread messages that a new one could be leased with its append. */
    private volatile boolean awaitsAppends;

    /** Whether the last step found no message, and no member that waits for a timeout. */
    private volatile boolean isResting;

    private volatile int lastLeasedPartition;
    private final AtomicLong reviewsSinceLease = new AtomicLong();

    /** Completes at the end of the socket read that has the latest settlement or credit of a worker. */
    private volatile CompletableFuture<?> creditRead = CompletableFuture.completedFuture(null);

    Dispatcher(
            QueueContext context,
            Throttles throttles,
            QueueScans scans,
            String group,
            Topic topic,
            Consumer<Member> onLeft) {
        this.context = context;
        this.throttles = throttles;
        this.scans = scans;
        this.group = group;
        this.topic = topic;
        this.onLeft = onLeft;
        this.firstPartition = context.random().nextInt(topic.partitions());
        this.serialExecutor = new SerialQueueExecutor(this::schedule, this::step);
        this.finder = new OfferFinder(context, scans, group, this::newSource);
    }

    void add(Member member) {
        serialExecutor.execute(() -> {
            members.add(member);
            selective += member.request.selection().isPlain() ? 0 : 1;
            prefetching += member.hasPrefetch() ? 1 : 0;
        });
    }

    Topic topic() {
        return topic;
    }

    /** Runs a task, followed by a step, once this node has applied the topic's acknowledged changes. */
    void whenCaughtUp(Runnable task) {
        var _ = context.host().nearlyCaughtUp(topic).thenRunAsync(task, serialExecutor);
    }

    /**
     * @param onRemoved a callback that runs after the member is removed. It does not run if the member was already
     *     removed.
     */
    void remove(Member member, Consumer<Topic> onRemoved) {
        serialExecutor.execute(() -> removeNow(member, onRemoved));
    }

    private void removeNow(Member member, Consumer<Topic> onRemoved) {
        if (members.remove(member)) {
            selective -= member.request.selection().isPlain() ? 0 : 1;
            prefetching -= member.hasPrefetch() ? 1 : 0;
            member.leases.abandonAll();
            finder.sources().forEach(source -> source.planner.remove(member));
            if (members.isEmpty()) {
                throttles.find(group).ifPresent(throttle -> throttle.leave(this));
            }
            onLeft.accept(member);
            onRemoved.accept(topic);
        }
    }

    void end(Predicate<Member> which, BrokerException reason) {
        serialExecutor.execute(() -> endNow(which, reason));
    }

    private void endNow(Predicate<Member> which, BrokerException reason) {
        members.stream().filter(which).toList().forEach(member -> removeNow(member, last -> member.end(last, reason)));
    }

    void afterPendingTasks(Runnable task) {
        serialExecutor.execute(task);
    }

    void wake() {
        serialExecutor.wake();
    }

    /** Wakes the dispatcher after a partition's log or backlog has changed. */
    void changed(PartitionId partition) {
        if (!partition.isSide()) {
            finder.changed(partition.partition());
        }
        wake();
    }

    /** Starts a review interval, and returns whether the dispatcher has woken to examine all partitions and members. */
    boolean review(boolean evenIfResting) {
        reviewsSinceLease.incrementAndGet();
        boolean isDue = evenIfResting || !isResting;
        if (isDue) {
            examineAll();
        }
        return isDue;
    }

    void examineAll() {
        finder.requestFullRound();
        wake();
    }

    /** Returns whether a lease was proposed in this review interval or the previous one. */
    boolean isLeasing() {
        return reviewsSinceLease.get() < 2;
    }

    boolean awaitsAppends() {
        return awaitsAppends && !isBehind();
    }

    boolean isBehind() {
        return serialExecutor.isBehind();
    }

    /** Returns a future that completes when a step has proposed the leases that are possible now. */
    CompletableFuture<Void> nextStep() {
        return serialExecutor.nextStep();
    }

    /** Like {@link #nextStep()}, after an append to a partition has been submitted. */
    CompletableFuture<Void> nextStep(PartitionId partition) {
        finder.changed(partition.partition());
        return nextStep();
    }

    void holdUntil(CompletableFuture<?> endOfRead) {
        if (isBehind()) {
            return;
        }
        creditRead = endOfRead;
        context.host().holdUntil(topic, lastLeasedPartition, endOfRead.thenCompose(read -> nextStep()));
    }

    /** Announces a submitted settle command. The future completes when the leases that it allows have been proposed. */
    CompletableFuture<Void> settling(QueueId queue, List<MessageSettlement> settlements, CompletableFuture<?> result) {
        return creditRead.thenCompose(read -> {
            serialExecutor.execute(() -> anticipate(queue, settlements, result));
            return nextStep();
        });
    }

    private void anticipate(QueueId queue, List<MessageSettlement> settlements, CompletableFuture<?> result) {
        PartitionSource source = finder.findSource(queue).orElse(null);
        if (source != null && !result.isDone()) {
            finder.changed(queue.partition().partition());
            source.backlog()
                    .filter(backlog -> prefetching > 0 || backlog.count(Status.BLOCKED) > 0)
                    .ifPresent(backlog -> {
                        Runnable remove = source.pipeline.acks.add(backlog, settlements);
                        var _ = result.whenCompleteAsync((states, failure) -> remove.run(), serialExecutor);
                    });
        }
    }

    /** Must be called on {@link #serialExecutor}. */
    int countAcksInFlight(Backlog backlog, long memberId) {
        return finder.sourceOf(backlog.id()).pipeline.acks.count(backlog, memberId);
    }

    /** Returns whether a stream with this consumer id is a member. Must be called on {@link #serialExecutor}. */
    boolean hasStreamOf(String name) {
        return members.stream()
                .anyMatch(member ->
                        member instanceof Membership && member.request.name().equals(name));
    }

    private void schedule(Runnable task) {
        if (isSearching) {
            context.scan(task);
        } else {
            context.delivery().execute(task);
        }
    }

    private void step() {
        isSearching = false;
        isResting = false;
        Optional<Topic> present = context.state().topic(topic.id());
        if (present.isEmpty()) {
            // The topic is gone from this node, so there is nothing to dispatch. Dispatchers.end will end the members
            // with the right error, which depends on whether the topic was deleted or is being replaced.
            return;
        }
        topic = present.get();
        try {
            members.forEach(Member::beginStep);
            GroupSettings settings = context.state().requireQueue(group);
            Predicate<Member> mayComeSoon = serveRepeatedly(settings);
            Optional<SegmentNotCachedException> miss = finder.findMiss();
            members.stream()
                    .filter(member -> !member.hasLeaseUnderWay() && !member.idle(topic, mayComeSoon.test(member), miss))
                    .toList()
                    .forEach(member -> removeNow(member, last -> {}));
        } catch (RuntimeException e) {
            endNow(member -> true, Failures.toBrokerException(e, "messages cannot be leased"));
        }
    }

    private Predicate<Member> serveRepeatedly(GroupSettings settings) {
        for (int round = 1; ; round++) {
            mayLeaseMore = false;
            finder.toBypass().clear();
            Predicate<Member> mayComeSoon = serve(settings);
            if (!mayLeaseMore || isSearching || round == LeasePipeline.DEPTH) {
                return mayComeSoon;
            }
        }
    }

    /**
     * Proposes leases for the waiting members. Returns a test for whether a member that got nothing may be served soon,
     * because a partition with available messages has a lease command in flight or is still being searched.
     */
    private Predicate<Member> serve(GroupSettings settings) {
        Optional<Throttle> throttle =
                settings.limits().throttles() ? Optional.of(throttles.require(group)) : Optional.empty();
        boolean isPaused = context.findPause(group).isPresent();
        Offers found = new Offers(
                context,
                selective > 0,
                !isPaused && throttle.isEmpty() && !context.memory().isShort());
        Coverage coverage = isPaused ? Coverage.COMPLETE : findOffers(found, settings.retries());
        isResting = coverage == Coverage.EMPTY && members.stream().allMatch(Member::isResting);
        Map<Backlog, BacklogSummary> toBypass = finder.toBypass();
        List<Offer> offers = found.inServingOrder();
        awaitsAppends = found.mayPipeline() && offers.stream().allMatch(this::isNearEnd);
        try (Permits permits = new Permits(throttle, this)) {
            if (offers.stream().anyMatch(Offer::isOpen)) {
                hasUnserved = !lease(offers, found.mayPipeline(), settings, permits);
            }
            if (permits.left() == 0) {
                // The next free permit may belong to a key that only a scan can find.
                scans.bypass(topic, toBypass);
                boolean mayComeSoon = !permits.isExhausted();
                return member -> mayComeSoon;
            }
        }
        if (hasUnserved && coverage == Coverage.PARTIAL) {
            wake();
            return member -> true;
        }
        if (scans.bypass(topic, toBypass)) {
            return toBypass.keySet().stream().anyMatch(scans::bypassAwaitsDownload)
                    ? mayBeServedBy(offers).or(Member::mayAwaitRecovery)
                    : member -> true;
        }
        return mayBeServedBy(offers);
    }

    private Predicate<Member> mayBeServedBy(List<Offer> offers) {
        if (selective > 0) {
            return member -> offers.stream()
                    .anyMatch(offer -> !member.exhaustedPartitions.get(
                            offer.queue().partition().partition()));
        }
        boolean isBusy =
                offers.stream().anyMatch(offer -> !offer.source().pipeline.isEmpty());
        return member -> isBusy;
    }

    private boolean isNearEnd(Offer offer) {
        return context.intake().unread(offer.queue(), offer.summary().next()) < UnreadBatches.DISTANCE_MAX;
    }

    /** Returns whether each member with credit has got a lease. */
    private boolean lease(List<Offer> offers, boolean mayPipeline, GroupSettings settings, Permits permits) {
        List<MemberCredit> withCredit = members.stream()
                .map(member -> member.credit(topic, mayPipeline))
                .filter(credit -> credit.messages() > 0)
                .collect(Collectors.toCollection(ArrayList::new));
        permits.borrowFor(withCredit);
        PartitionRanking ranking = rank(offers, permits.left() > 0 ? withCredit : List.of());
        for (Offer offer : offers) {
            if (withCredit.isEmpty() || permits.left() == 0 || isSearching) {
                break;
            }
            ranking.beginTurn(offer.queue());
            if (!offer.isOpen()) {
                if (offer.source().pipeline.ageNanos() < URGENT_WAIT_NANOS) {
                    ranking.deferAll();
                }
                continue;
            }
            propose(offer, withCredit, settings, permits, ranking).ifPresent(proposal -> {
                offer.source()
                        .track(
                                proposal,
                                offer.forecast(),
                                selective > 0 ? List.copyOf(withCredit) : proposal.chosen(),
                                permits);
                lastLeasedPartition = offer.queue().partition().partition();
                firstPartition = lastLeasedPartition + 1;
                reviewsSinceLease.set(0);
                Set<Member> served =
                        proposal.chosen().stream().map(MemberCredit::member).collect(Collectors.toSet());
                withCredit.removeIf(credit -> served.contains(credit.member()));
                mayLeaseMore |= proposal.chosen().stream().anyMatch(MemberCredit::mayPipeline)
                        && (offers.size() > 1
                                || offer.summary().ready() + offer.forecast().unread() > proposal.demanded());
            });
        }
        return withCredit.isEmpty();
    }

    /** Moves the partitions with the most urgent messages to the front, if a member wants those first. */
    private PartitionRanking rank(List<Offer> offers, List<MemberCredit> withCredit) {
        PartitionRanking ranking = new PartitionRanking();
        if (selective > 0
                && offers.size() > 1
                && withCredit.stream()
                        .anyMatch(credit -> credit.member().request.selection().isByPriority())
                && offers.stream()
                        .anyMatch(offer -> !context.state()
                                .priorities(topic, offer.queue().partition())
                                .isEmpty())) {
            for (Offer offer : offers) {
                offer.source()
                        .backlog()
                        .ifPresent(backlog -> ranking.add(
                                offer.queue(),
                                offer.source().planner.highestPriority(topic, backlog, offer.summary(), withCredit)));
            }
            offers.sort(Comparator.comparing(Offer::queue, ranking.order()));
        }
        return ranking;
    }

    private Coverage findOffers(Offers found, RetryPolicy retries) {
        int enough = hasUnserved ? Integer.MAX_VALUE : members.size() + SPARE_OFFERS;
        Coverage coverage = finder.find(found, topic, retries, firstPartition, enough);
        if (!found.stuck().isEmpty()) {
            members.forEach(member -> member.leases.forget(found.stuck()));
        }
        if (found.hasStuckMessages()) {
            // Otherwise an empty response would wrongly say that no message is ready.
            BrokerException reason = BrokerException.notLeading("a shard of the topic cannot commit; retry");
            members.forEach(member -> member.leaseFailed(reason));
        }
        return coverage;
    }

    private PartitionSource newSource(QueueId queue) {
        LeasePlanner planner = new LeasePlanner(context, scans, queue, members, this::wake, () -> searchLater(queue));
        return new PartitionSource(context, topic, queue, members, planner, serialExecutor);
    }

    private Optional<LeaseProposal> propose(
            Offer offer,
            List<MemberCredit> withCredit,
            GroupSettings settings,
            Permits permits,
            PartitionRanking ranking) {
        PartitionSource source = offer.source();
        if (selective == 0) {
            return source.plainPlanner.propose(
                    topic,
                    offer.forecast(),
                    offer.unread(),
                    withCredit,
                    settings,
                    permits.left(),
                    source.download != null);
        }
        source.download = null;
        return source.backlog()
                .flatMap(backlog -> source.planner.propose(
                        topic, backlog, offer.forecast(), withCredit, settings.retries(), permits.left(), ranking));
    }

    /** Ends this step, so that a search of many partitions does not hold the thread. The next partition goes first. */
    private void searchLater(QueueId queue) {
        isSearching = true;
        firstPartition = queue.partition().partition() + 1;
        wake();
    }
}
