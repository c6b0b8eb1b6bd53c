package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Backlog.BacklogSummary;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Topic;
import io.mq.core.queue.bypass.KeyBypasses;
import io.mq.core.queue.context.DamageReport;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.lease.LeasePlanner.Proposal;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.queue.priority.PrioritySearches;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Distributes the messages of one topic among the members of a queue group that are waiting on this node. The
 * dispatcher only proposes lease commands, and the state machine decides who gets which message, so several nodes can
 * safely dispatch at once. Each partition has at most one lease command in flight, and that command can serve several
 * members. While any member has a {@link Selection}, a {@link LeasePlanner} builds the commands, and otherwise a
 * {@link PlainLeasePlanner}.
 *
 * <p>Thread-safe: all work is serialized through {@link SerialQueueExecutor}.
 */
public final class Dispatcher {
    /** How long a partition is skipped after a lease command has failed. */
    private static final long BACKOFF_NANOS = Duration.ofMillis(200).toNanos();

    /** How long a lease command in flight may keep the less urgent messages of other partitions waiting. */
    private static final long URGENT_WAIT_NANOS = Duration.ofMillis(500).toNanos();

    private final QueueContext context;
    private final Throttles throttles;
    private final PrioritySearches searches;
    private final KeyBypasses bypasses;
    private final String group;
    private final Consumer<Member> onLeft;
    private final SerialQueueExecutor serialExecutor;

    /** The members, ordered so that the one that has waited longest comes first. */
    private final Set<Member> members = new LinkedHashSet<>();

    private final Map<Integer, Source> sources = new HashMap<>();
    private final Map<QueueId, LeasePlanner> planners = new HashMap<>();

    /** The backlogs with busy keys, as the current step found them. */
    private final Map<Backlog, BacklogSummary> toBypass = new LinkedHashMap<>();

    private volatile Topic topic;
    private int firstPartition;

    /** The number of members whose selection is not plain. */
    private int selective;

    /** Whether the last step used up its budget in a search for matching messages. */
    private volatile boolean isSearching;

    /** The dispatcher's state for one partition. */
    private static final class Source {
        final PlainLeasePlanner plainPlanner;
        boolean isBusy;
        long busySinceNanos;

        /** The members that wait for the lease command in flight. */
        List<MemberCredit> waiting = List.of();

        OptionalLong failedAt = OptionalLong.empty();

        /** Set by a cache miss, and null again once the partition has leased messages or has none to offer. */
        AwaitedDownload download;

        Source(PlainLeasePlanner plainPlanner) {
            this.plainPlanner = plainPlanner;
        }

        void releaseWaiting() {
            waiting.forEach(credit -> credit.member().hasLeaseInFlight = false);
            waiting = List.of();
        }
    }

    /** A partition that has work, and may read {@code unread} more messages from its log. */
    private record Offer(QueueId queue, Source source, BacklogSummary backlogSummary, int unread) {}

    Dispatcher(
            QueueContext context,
            Throttles throttles,
            PrioritySearches searches,
            KeyBypasses bypasses,
            String group,
            Topic topic,
            Consumer<Member> onLeft) {
        this.context = context;
        this.throttles = throttles;
        this.searches = searches;
        this.bypasses = bypasses;
        this.group = group;
        this.topic = topic;
        this.onLeft = onLeft;
        this.firstPartition = context.random().nextInt(topic.partitions());
        this.serialExecutor = new SerialQueueExecutor(this::schedule, this::step);
    }

    void add(Member member) {
        serialExecutor.execute(() -> {
            members.add(member);
            selective += member.request.selection().isPlain() ? 0 : 1;
        });
    }

    Topic topic() {
        return topic;
    }

    /** Runs a task, followed by a step, once this node has applied the topic's acknowledged changes. */
    void whenCaughtUp(Runnable task) {
        var unused = context.host().nearlyCaughtUp(topic).thenRunAsync(task, serialExecutor);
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
            planners.values().forEach(planner -> planner.remove(member));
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

    private Optional<SegmentNotCachedException> findMiss() {
        for (Source source : sources.values()) {
            if (source.download != null) {
                return Optional.of(source.download.miss());
            }
        }
        return Optional.empty();
    }

    private void step() {
        isSearching = false;
        toBypass.clear();
        Optional<Topic> present = context.state().topic(topic.id());
        if (present.isEmpty()) {
            // The topic is gone from this node, so there is nothing to dispatch. Dispatchers.end will end the members
            // with the right error, which depends on whether the topic was deleted or is being replaced.
            return;
        }
        topic = present.get();
        try {
            members.forEach(Member::beginStep);
            Predicate<Member> mayComeSoon = serve(context.state().requireQueue(group));
            Optional<SegmentNotCachedException> miss = findMiss();
            members.stream()
                    .filter(member -> !member.hasLeaseInFlight && !member.idle(topic, mayComeSoon.test(member), miss))
                    .toList()
                    .forEach(member -> removeNow(member, last -> {}));
        } catch (RuntimeException e) {
            endNow(member -> true, Failures.toBrokerException(e, "messages cannot be leased"));
        }
    }

    /**
     * Proposes leases for the waiting members. Returns a test for whether a member that got nothing may be served soon,
     * because a partition with available messages has a lease command in flight or is still being searched.
     */
    private Predicate<Member> serve(GroupSettings settings) {
        Optional<Throttle> throttle =
                settings.limits().throttles() ? Optional.of(throttles.require(group)) : Optional.empty();
        List<Offer> offers = context.findPause(group).isPresent() ? List.of() : offers(settings.retries());
        try (Permits permits = new Permits(throttle, this)) {
            if (offers.stream().anyMatch(offer -> !offer.source.isBusy)) {
                lease(offers, settings, permits);
            }
            if (permits.left() == 0) {
                // The next free permit may belong to a key that only a scan can find.
                bypasses.search(topic, toBypass);
                boolean mayComeSoon = !permits.isExhausted();
                return member -> mayComeSoon;
            }
        }
        if (bypasses.search(topic, toBypass)) {
            return member -> true;
        }
        if (selective > 0) {
            return member -> offers.stream()
                    .anyMatch(offer -> !member.exhaustedPartitions.get(
                            offer.queue.partition().partition()));
        }
        boolean isBusy = offers.stream().anyMatch(offer -> offer.source.isBusy);
        return member -> isBusy;
    }

    private void lease(List<Offer> offers, GroupSettings settings, Permits permits) {
        List<MemberCredit> withCredit = members.stream()
                .filter(member -> !member.hasLeaseInFlight)
                .map(member -> member.credit(topic))
                .filter(credit -> credit.messages() > 0)
                .collect(Collectors.toCollection(ArrayList::new));
        permits.borrowFor(withCredit);
        PartitionRanking ranking = rank(offers, permits.left() > 0 ? withCredit : List.of());
        for (Offer offer : offers) {
            if (withCredit.isEmpty() || permits.left() == 0 || isSearching) {
                return;
            }
            ranking.beginTurn(offer.queue);
            if (offer.source.isBusy) {
                if (context.nanoTime() - offer.source.busySinceNanos < URGENT_WAIT_NANOS) {
                    ranking.deferAll();
                }
                continue;
            }
            if (selective > 0) {
                leaseSelected(offer, withCredit, settings.retries(), permits, ranking);
            } else {
                leaseOldest(offer, withCredit, settings, permits);
            }
            withCredit.removeIf(credit -> credit.member().hasLeaseInFlight);
        }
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
                                .priorities(topic, offer.queue.partition())
                                .isEmpty())) {
            for (Offer offer : offers) {
                backlog(offer.queue)
                        .ifPresent(backlog -> ranking.add(
                                offer.queue,
                                planner(offer.queue)
                                        .highestPriority(topic, backlog, offer.backlogSummary, withCredit)));
            }
            offers.sort(Comparator.comparing(Offer::queue, ranking.order()));
        }
        return ranking;
    }

    /**
     * Returns the partitions that have work, in the order in which to serve them. A suspected poison message may go
     * only to a member that holds at most {@code heldMax} messages. Partitions whose next message is such a suspect
     * therefore come first, ordered by that limit, before the members receive other messages. The other partitions
     * follow in round-robin order.
     */
    private List<Offer> offers(RetryPolicy retries) {
        long now = context.now();
        List<Offer> offers = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            int partition = (firstPartition + i) % topic.partitions();
            context.state().backlog(group, topic, partition).ifPresent(backlog -> {
                BacklogSummary summary = backlog.summary(now, retries);
                Source source = sources.computeIfAbsent(
                        partition, first -> new Source(new PlainLeasePlanner(context, backlog.id(), members)));
                boolean isStuck = context.host().isStuck(topic, partition);
                if (isStuck) {
                    // A member has one lease command at a time, so this one would keep it from the other shards.
                    source.releaseWaiting();
                } else if (bypasses.isNeeded(backlog, summary)) {
                    toBypass.put(backlog, summary);
                }
                if (source.download != null && source.download.blocks(summary)) {
                    return;
                }
                boolean isBackingOff =
                        source.failedAt.isPresent() && context.nanoTime() - source.failedAt.getAsLong() < BACKOFF_NANOS;
                int unread = context.intake().capacity(backlog.id(), summary);
                boolean hasMessages = Math.min(summary.ready() + unread, summary.allowance()) > 0
                        || (selective > 0 && summary.blocked() > 0 && summary.leased() > 0 && summary.allowance() > 0);
                if (!hasMessages) {
                    source.download = null;
                }
                if (isStuck && hasMessages) {
                    // Otherwise an empty response would wrongly say that no message is ready.
                    BrokerException reason = BrokerException.notLeading("a shard of the topic cannot commit; retry");
                    members.forEach(member -> member.leaseFailed(reason));
                }
                if (!isStuck
                        && !isBackingOff
                        && context.memory().mayLease(summary)
                        && (hasMessages || summary.isDue())) {
                    offers.add(new Offer(backlog.id(), source, summary, unread));
                }
            });
        }
        offers.sort(Comparator.comparingInt(offer -> offer.backlogSummary.heldMax()));
        return offers;
    }

    private LeasePlanner planner(QueueId queue) {
        return planners.computeIfAbsent(
                queue,
                first -> new LeasePlanner(context, searches, queue, members, this::wake, () -> searchLater(queue)));
    }

    private void leaseSelected(
            Offer offer,
            List<MemberCredit> withCredit,
            RetryPolicy retries,
            Permits permits,
            PartitionRanking ranking) {
        offer.source.download = null;
        backlog(offer.queue)
                .flatMap(backlog -> planner(offer.queue)
                        .propose(topic, backlog, offer.backlogSummary, withCredit, retries, permits.left(), ranking))
                .ifPresent(proposal -> track(offer, proposal, List.copyOf(withCredit), permits));
    }

    /** Ends this step, so that a search of many partitions does not hold the thread. The next partition goes first. */
    private void searchLater(QueueId queue) {
        isSearching = true;
        firstPartition = queue.partition().partition() + 1;
        wake();
    }

    private void leaseOldest(Offer offer, List<MemberCredit> withCredit, GroupSettings settings, Permits permits) {
        boolean hasMissed = offer.source.download != null;
        offer.source
                .plainPlanner
                .propose(topic, offer.backlogSummary, offer.unread, withCredit, settings, permits.left(), hasMissed)
                .ifPresent(proposal -> track(offer, proposal, proposal.chosen(), permits));
    }

    /** @param affected the members to notify if the command fails */
    private void track(Offer offer, Proposal proposal, List<MemberCredit> affected, Permits permits) {
        List<MemberCredit> chosen = proposal.chosen();
        List<LeaseDemand> demands = proposal.demands();
        for (MemberCredit credit : chosen) {
            credit.member().hasLeaseInFlight = true;
            moveToBack(credit.member());
        }
        offer.source.isBusy = true;
        offer.source.waiting = chosen;
        offer.source.busySinceNanos = context.nanoTime();
        offer.source.plainPlanner.endIsolationWait();
        firstPartition = offer.queue.partition().partition() + 1;
        Consumer<List<List<Granted>>> returnPermits = permits.spendOn(demands);
        var unused = proposal.result()
                .whenCompleteAsync(
                        (granted, failure) -> {
                            returnPermits.accept(failure == null ? granted : List.of());
                            offer.source.isBusy = false;
                            offer.source.download = null;
                            boolean isAwaited = !offer.source.waiting.isEmpty();
                            offer.source.releaseWaiting();
                            if (failure == null) {
                                for (int i = 0; i < demands.size(); i++) {
                                    deliver(
                                            offer,
                                            chosen.get(i).member(),
                                            new LeasedBatch.Share(
                                                    offer.queue,
                                                    demands.get(i).lease().id(),
                                                    granted.get(i)),
                                            isAwaited);
                                }
                            } else if (Failures.cause(failure) instanceof SegmentNotCachedException miss) {
                                awaitDownload(
                                        offer.source,
                                        miss,
                                        offer.backlogSummary,
                                        CompletableFuture.completedFuture(null));
                            } else {
                                failed(
                                        offer,
                                        affected,
                                        demands,
                                        Failures.toBrokerException(failure, "messages cannot be leased"));
                            }
                        },
                        serialExecutor);
    }

    private void moveToBack(Member member) {
        members.remove(member);
        members.add(member);
    }

    private Optional<Backlog> backlog(QueueId queue) {
        return context.state().backlog(group, topic, queue.partition().partition());
    }

    /** Skips a partition until a download has ended and the messages that needed it are back in the queue. */
    private void awaitDownload(
            Source source, SegmentNotCachedException miss, BacklogSummary summary, CompletableFuture<?> released) {
        CompletableFuture<Void> nextAttempt = CompletableFuture.allOf(DownloadWaits.untilNextAttempt(miss), released);
        source.download = new AwaitedDownload(miss, summary, nextAttempt);
        var unused = nextAttempt.whenComplete((done, failure) -> wake());
    }

    /** @param isAwaited false if the member has stopped waiting, and may have spent its credit elsewhere */
    private void deliver(Offer offer, Member member, LeasedBatch.Share share, boolean isAwaited) {
        if (!isAwaited || !members.contains(member) || context.findPause(group).isPresent()) {
            context.settleInBackground(topic, share.queue(), share.released());
            return;
        }
        Optional<SegmentNotCachedException> miss = Optional.empty();
        if (!share.granted().isEmpty()) {
            // A command can run out of messages. Put this member behind those that got none.
            moveToBack(member);
            // The check before the lease covered neither later shares nor messages whose delay has just ended.
            miss = context.records().findDownload(share.granted().get(0).content());
        }
        if (miss.isEmpty()) {
            member.leased(topic, withoutDamaged(share));
        } else {
            BacklogSummary summary = backlog(offer.queue)
                    .map(backlog -> backlog.summary(
                            context.now(), context.state().settings(group).retries()))
                    .orElse(offer.backlogSummary);
            awaitDownload(offer.source, miss.get(), summary, context.settle(topic, offer.queue, share.released()));
        }
    }

    /**
     * Parks the messages that are known to be damaged and returns the rest. A receive call can then continue with later
     * messages instead of returning nothing.
     */
    private LeasedBatch.Share withoutDamaged(LeasedBatch.Share share) {
        if (context.records().damaged().isEmpty()) {
            return share;
        }
        Map<Boolean, List<Granted>> byDamage = share.granted().stream()
                .collect(Collectors.partitioningBy(each -> context.records().isDamaged(each.content())));
        context.settleInBackground(
                topic,
                share.queue(),
                byDamage.get(true).stream()
                        .map(each -> DamageReport.park(each.offset(), share.leaseId()))
                        .toList());
        return new LeasedBatch.Share(share.queue(), share.leaseId(), byDamage.get(false));
    }

    private void failed(Offer offer, List<MemberCredit> chosen, List<LeaseDemand> demands, BrokerException reason) {
        offer.source.failedAt = OptionalLong.of(context.nanoTime());
        boolean isInDoubt = reason.reason() == Reason.OUTCOME_UNKNOWN;
        chosen.forEach(credit -> credit.member()
                .leaseFailed(isInDoubt ? BrokerException.notLeading("the leader has changed; retry") : reason));
        if (isInDoubt) {
            Set<Lease> leases = demands.stream().map(LeaseDemand::lease).collect(Collectors.toSet());
            var unused = context.host()
                    .caughtUp()
                    .whenCompleteAsync((done, failure) -> releaseUndelivered(offer.queue, leases), serialExecutor);
        }
    }

    /**
     * Called after a lease command ended with an unknown outcome. The command may have leased messages that no consumer
     * received, so this method releases them. Otherwise they would wait until their leases expire, and each would lose
     * a delivery attempt.
     */
    private void releaseUndelivered(QueueId queue, Set<Lease> leases) {
        backlog(queue)
                .ifPresent(backlog -> context.settleInBackground(
                        topic,
                        queue,
                        backlog.leasedUnder(leases::contains).stream()
                                .map(item -> new MessageSettlement(
                                        item.offset(),
                                        item.lease().orElseThrow().id(),
                                        SettlementAction.RELEASE))
                                .toList()));
    }
}
