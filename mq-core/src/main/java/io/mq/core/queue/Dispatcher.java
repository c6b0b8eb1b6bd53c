package io.mq.core.queue;

import io.mq.core.backlog.Backlog.BacklogSummary;
import io.mq.core.command.LeaseCommand;
import io.mq.core.command.LeaseCommand.Admission;
import io.mq.core.command.LeaseCommand.Granted;
import io.mq.core.command.LeaseCommand.Lease;
import io.mq.core.command.LeaseCommand.LeaseDemand;
import io.mq.core.command.SettleCommand.MessageSettlement;
import io.mq.core.command.SettleCommand.SettlementAction;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.QueueId;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Topic;
import io.mq.core.queue.Member.MemberCredit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Distributes the messages of one topic among the members of a queue group that are waiting on this node. The
 * dispatcher only proposes lease commands, and the state machine decides who gets which message, so several nodes can
 * safely dispatch at once. Each partition has at most one lease command in flight, and that command can serve several
 * members.
 *
 * <p>Thread-safe: all work is serialized through {@link SerialQueueExecutor}.
 */
final class Dispatcher {
    /** How long a partition is skipped after a lease command has failed. */
    private static final long REST_NANOS = Duration.ofMillis(200).toNanos();

    /**
     * If a partition has more blocked messages than this, only a few messages become ready at a time. The dispatcher
     * then spreads the ready messages evenly over the members instead of filling batches.
     */
    private static final int BLOCKED_FEW = 100;

    private final QueueContext context;
    private final String group;
    private final Consumer<Member> onLeft;
    private final SerialQueueExecutor turns;

    /** The members, ordered so that the one that has waited longest comes first. */
    private final Set<Member> members = new LinkedHashSet<>();

    private final Map<Integer, Source> sources = new HashMap<>();
    private Topic topic;
    private int firstPartition;

    /** The dispatcher's state for one partition. */
    private static final class Source {
        boolean isBusy;
        OptionalLong failedAt = OptionalLong.empty();

        /**
         * The time since which the partition's first ready message has been waiting for a suitable member. A suspected
         * poison message may go only to a member that holds few other messages.
         */
        OptionalLong crowdedSince = OptionalLong.empty();
    }

    /**
     * The messages that one partition has available for leasing.
     *
     * @param unread the number of additional messages that the queue may read ahead from the log
     * @param fairShare the number of waiting messages per member, including messages that only later lease commands
     *     will cover; at least 1
     */
    private record Offer(QueueId queue, Source source, BacklogSummary outlook, int unread, int fairShare) {
        int messages() {
            return Math.min(outlook.ready() + unread, outlook.allowance());
        }
    }

    Dispatcher(QueueContext context, String group, Topic topic, Consumer<Member> onLeft) {
        this.context = context;
        this.group = group;
        this.topic = topic;
        this.onLeft = onLeft;
        this.firstPartition = context.random().nextInt(topic.partitions());
        this.turns = new SerialQueueExecutor(context.delivery().executor(), this::step);
    }

    void add(Member member) {
        turns.execute(() -> members.add(member));
    }

    /** @param lastWord runs after the removal, unless the member had already been removed */
    void remove(Member member, Consumer<Topic> lastWord) {
        turns.execute(() -> removeNow(member, lastWord));
    }

    private void removeNow(Member member, Consumer<Topic> lastWord) {
        if (members.remove(member)) {
            onLeft.accept(member);
            lastWord.accept(topic);
        }
    }

    void end(Predicate<Member> which, BrokerException reason) {
        turns.execute(() -> endNow(which, reason));
    }

    private void endNow(Predicate<Member> which, BrokerException reason) {
        members.stream().filter(which).toList().forEach(member -> removeNow(member, last -> member.end(last, reason)));
    }

    void wake() {
        turns.wake();
    }

    /** Returns whether a stream with this consumer id is a member. Must be called on {@link #turns}. */
    boolean hasStreamOf(String name) {
        return members.stream()
                .anyMatch(member ->
                        member instanceof Membership && member.request.name().equals(name));
    }

    private long nanoTime() {
        return context.delivery().nanoClock().getAsLong();
    }

    private void step() {
        Optional<Topic> present = context.state().topic(topic.id());
        if (present.isEmpty()) {
            // The topic is gone from this node. Leave it to {@link Dispatchers} to end the members, because only that
            // class knows whether the topic was deleted or is being replaced.
            return;
        }
        topic = present.get();
        try {
            boolean mayComeSoon = serve(context.requireQueue(group));
            members.stream()
                    .filter(member -> !member.isServed && !member.idle(topic, mayComeSoon))
                    .toList()
                    .forEach(member -> removeNow(member, last -> {}));
        } catch (RuntimeException e) {
            endNow(member -> true, Failures.refusal(e, "messages cannot be leased"));
        }
    }

    /**
     * Proposes leases for the waiting members. Returns true if more messages may be available soon, from a partition
     * that is busy with a lease command.
     */
    private boolean serve(GroupSettings settings) {
        List<Offer> offers = offers(settings.retries());
        if (offers.stream().anyMatch(offer -> !offer.source.isBusy)) {
            List<MemberCredit> hungry = members.stream()
                    .filter(member -> !member.isServed)
                    .map(member -> member.credit(topic))
                    .filter(credit -> credit.messages() > 0)
                    .collect(Collectors.toCollection(ArrayList::new));
            for (Offer offer : offers) {
                List<MemberCredit> chosen =
                        offer.source.isBusy || hungry.isEmpty() ? List.of() : choose(offer, hungry, settings);
                if (!chosen.isEmpty()) {
                    lease(offer, chosen, settings.retries());
                }
            }
        }
        return offers.stream().anyMatch(offer -> offer.source.isBusy);
    }

    /**
     * Returns the partitions that have work, in round-robin order. However, a partition comes first if its next message
     * is a suspected poison message. Among such partitions, the lowest {@code heldMax} comes first.
     */
    private List<Offer> offers(RetryPolicy retries) {
        long now = context.now();
        List<Offer> offers = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            int partition = (firstPartition + i) % topic.partitions();
            context.state().backlog(group, topic, partition).ifPresent(backlog -> {
                BacklogSummary summary = backlog.summary(now, retries);
                Source source = sources.computeIfAbsent(partition, first -> new Source());
                Offer offer = new Offer(
                        backlog.id(),
                        source,
                        summary,
                        context.intake().capacity(backlog.id(), summary),
                        fairShare(backlog.id(), summary));
                boolean isResting =
                        source.failedAt.isPresent() && nanoTime() - source.failedAt.getAsLong() < REST_NANOS;
                if (!isResting && context.memory().mayLease(summary) && (offer.messages() > 0 || summary.isDue())) {
                    offers.add(offer);
                }
            });
        }
        offers.sort(Comparator.comparingInt(offer -> offer.outlook.heldMax()));
        return offers;
    }

    private int fairShare(QueueId queue, BacklogSummary summary) {
        if (summary.blocked() > BLOCKED_FEW) {
            return 1;
        }
        long each = (summary.ready() + context.intake().unread(queue, summary.next())) / Math.max(1, members.size());
        return (int) Math.max(1, Math.min(each, QueueContext.MESSAGES_MAX));
    }

    /**
     * Chooses the members that share a partition's available messages, and removes them from {@code hungry}. The
     * overhead of one batch equals the cost of dozens of messages, so full batches are preferred. If there are enough
     * messages for all members, a few members get full batches now, and later commands serve the others.
     */
    private List<MemberCredit> choose(Offer offer, List<MemberCredit> hungry, GroupSettings settings) {
        List<MemberCredit> fitting = new ArrayList<>();
        int left = offer.messages();
        for (MemberCredit credit : hungry) {
            if (credit.held() < offer.outlook.heldMax()) {
                fitting.add(credit);
                left -= Math.min(credit.messages(), offer.fairShare);
                if (left <= 0 || fitting.size() == QueueContext.MESSAGES_MAX) {
                    break;
                }
            }
        }
        if (!fitting.isEmpty()) {
            hungry.removeAll(new HashSet<>(fitting));
            return fitting;
        }
        // The next message is a suspected poison message, and every member holds too many messages to receive it. Give
        // the least loaded member nothing new until it has settled enough messages. Wait at most one lease duration,
        // because messages held that long have evidently not crashed the consumer.
        MemberCredit nearest = Collections.min(hungry, Comparator.comparingInt(MemberCredit::held));
        hungry.remove(nearest);
        long since = offer.source.crowdedSince.orElse(nanoTime());
        offer.source.crowdedSince = OptionalLong.of(since);
        boolean isOverdue = nanoTime() - since
                > Math.min(settings.lease().toNanos(), nearest.member().lease().toNanos());
        return isOverdue && nearest.isNewBatch() ? List.of(nearest.holdingNothing()) : List.of();
    }

    private void lease(Offer offer, List<MemberCredit> chosen, RetryPolicy retries) {
        List<LeaseDemand> demands = new ArrayList<>();
        int shareMax = Math.max(offer.fairShare, offer.messages() / chosen.size());
        for (MemberCredit credit : chosen) {
            Member member = credit.member();
            // The number of ready messages is known only when the command is applied, so the last member takes the
            // remainder.
            boolean takesAll = demands.size() == chosen.size() - 1;
            int share = takesAll ? credit.messages() : Math.min(credit.messages(), shareMax);
            Lease lease = new Lease(
                    context.random().nextLong(),
                    member.id,
                    member.request.name(),
                    member.lease().toMillis());
            demands.add(new LeaseDemand(
                    lease, share, credit.bytes(), credit.held(), credit.isNewBatch(), member.request.takesKeyRuns()));
            member.isServed = true;
            members.remove(member);
            members.add(member);
        }
        offer.source.isBusy = true;
        offer.source.crowdedSince = OptionalLong.empty();
        firstPartition = offer.queue.partition().partition() + 1;
        var unused = submit(offer, demands, retries)
                .whenCompleteAsync(
                        (granted, failure) -> {
                            offer.source.isBusy = false;
                            chosen.forEach(credit -> credit.member().isServed = false);
                            if (failure == null) {
                                for (int i = 0; i < demands.size(); i++) {
                                    hand(
                                            chosen.get(i).member(),
                                            new LeasedBatch.Share(
                                                    offer.queue,
                                                    demands.get(i).lease().id(),
                                                    granted.get(i)));
                                }
                            } else {
                                failed(offer, chosen, demands, Failures.refusal(failure, "messages cannot be leased"));
                            }
                        },
                        turns);
    }

    private CompletableFuture<List<List<Granted>>> submit(Offer offer, List<LeaseDemand> demands, RetryPolicy retries) {
        try {
            int missing = demands.stream().mapToInt(LeaseDemand::messagesMax).sum() - offer.outlook.ready();
            int wanted = context.memory().mayReadAhead()
                    ? offer.unread
                    : Math.min(offer.unread, Math.max(missing, StateMemory.OPEN_ASSURED));
            Function<Admission, CompletableFuture<List<List<Granted>>>> submit = admission -> context.submit(
                    topic, offer.queue, new LeaseCommand(offer.queue, context.now(), retries, admission, demands));
            return missing > 0 && wanted > 0
                    ? context.intake().admit(topic, offer.queue, offer.outlook, wanted, submit)
                    : submit.apply(Admission.NONE);
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void hand(Member member, LeasedBatch.Share share) {
        if (members.contains(member)) {
            member.leased(topic, withoutDamaged(share));
        } else {
            context.settleUnanswered(topic, share.queue(), share.released());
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
        context.settleUnanswered(
                topic,
                share.queue(),
                byDamage.get(true).stream()
                        .map(each -> DamageReport.park(each.offset(), share.leaseId()))
                        .toList());
        return new LeasedBatch.Share(share.queue(), share.leaseId(), byDamage.get(false));
    }

    private void failed(Offer offer, List<MemberCredit> chosen, List<LeaseDemand> demands, BrokerException reason) {
        offer.source.failedAt = OptionalLong.of(nanoTime());
        boolean isInDoubt = reason.reason() == Reason.OUTCOME_UNKNOWN;
        chosen.forEach(credit -> credit.member()
                .missed(isInDoubt ? BrokerException.notLeading("the leader has changed; retry") : reason));
        if (isInDoubt) {
            Set<Lease> leases = demands.stream().map(LeaseDemand::lease).collect(Collectors.toSet());
            var unused = context.host()
                    .caughtUp()
                    .whenCompleteAsync((done, failure) -> releaseUndelivered(offer.queue, leases), turns);
        }
    }

    /**
     * Releases the leases that a command with an unknown outcome may have granted. No consumer received those messages.
     * Without the release, each message would stay leased until the lease expires, and would lose an attempt.
     */
    private void releaseUndelivered(QueueId queue, Set<Lease> leases) {
        context.state()
                .backlog(group, topic, queue.partition().partition())
                .ifPresent(backlog -> context.settleUnanswered(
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
