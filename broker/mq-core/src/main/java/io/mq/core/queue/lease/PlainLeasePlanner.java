package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.Status;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PendingRecords;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Plans the lease commands of one partition while no member has a {@link Selection}. These commands ask only for numbers
 * of messages, and the state machine leases the oldest, unless it is the turn of the keys behind a busy key.
 * Confined to the dispatcher's executor, and may block on the disk.
 */
final class PlainLeasePlanner {
    /**
     * Above this number of blocked messages in a partition, the planner spreads the ready messages evenly over the
     * members instead of filling batches. In such a partition, only a few messages become ready at a time, and full
     * batches would leave most members idle.
     */
    private static final int BLOCKED_FEW = 100;

    private final QueueContext context;
    private final QueueId queue;
    private final Collection<Member> members;

    /**
     * When the planner first found that every member holds too many messages to receive the partition's next
     * message; empty if that is not the case. This happens with a suspected poison message, which may go only to a
     * lightly loaded member.
     */
    private OptionalLong noEligibleMemberSince = OptionalLong.empty();

    /**
     * The messages that the partition has available for leasing.
     *
     * @param unread the number of additional messages that the queue may read ahead from the log
     * @param fairShare the partition's ready and unread messages divided by the number of members; at least 1
     */
    private record Supply(BacklogSummary summary, PendingRecords pending, int unread, int fairShare) {
        int messages() {
            return Math.min(summary.ready() + unread, summary.allowance());
        }
    }

    /** @param members a live view of the dispatcher's members */
    PlainLeasePlanner(QueueContext context, QueueId queue, Collection<Member> members) {
        this.context = context;
        this.queue = queue;
        this.members = members;
    }

    /**
     * Submits a command, unless no member may receive the next message. A failure to read yields a failed proposal.
     *
     * @param unread the partition's {@code Intake.capacity}
     * @param withCredit loses a member that must get no other messages, so that it can receive a suspected poison message
     * @param hasMissed whether the partition's last attempt ended in a cache miss
     */
    Optional<LeaseProposal> propose(
            Topic topic,
            Forecast forecast,
            int unread,
            List<MemberCredit> withCredit,
            GroupSettings settings,
            int permits,
            boolean hasMissed) {
        BacklogSummary summary = forecast.summary();
        Supply supply = new Supply(summary, forecast.pending(), unread, fairShare(forecast));
        List<MemberCredit> chosen = choose(supply, withCredit, settings, permits);
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        List<LeaseDemand> demands = new ArrayList<>();
        int shareMax = Math.max(supply.fairShare, supply.messages() / chosen.size());
        for (MemberCredit credit : chosen) {
            // Let the last member take all remaining messages, up to its credit. The exact number of ready messages is
            // not known until the command is applied.
            boolean takesAll = demands.size() == chosen.size() - 1;
            demands.add(credit.demand(Math.min(wantedBy(credit, supply), takesAll ? Integer.MAX_VALUE : shareMax)));
        }
        OptionalInt turnDistance = context.intake().turnDistance(summary);
        if (turnDistance.isPresent()
                && summary.ready()
                        > demands.stream().mapToInt(LeaseDemand::messagesMax).sum()) {
            backlogIn(topic)
                    .map(backlog ->
                            backlog.bypass().withTurn(demands.get(0), settings.retries(), turnDistance.getAsInt()))
                    .ifPresent(first -> demands.set(0, first));
        }
        AtomicReference<Admission> admitted = new AtomicReference<>(Admission.NONE);
        CompletableFuture<List<List<Granted>>> result = admit(topic, supply, demands, hasMissed, admission -> {
            admitted.set(admission);
            return context.lease(topic, queue, settings.retries(), admission, demands);
        });
        return Optional.of(new LeaseProposal(chosen, demands, admitted.get(), result));
    }

    /** A demand reserves its credit until the result is known, so it leaves what it cannot use to the next lease. */
    private static int wantedBy(MemberCredit credit, Supply supply) {
        int successors = credit.member().request.takesKeyRuns() ? supply.summary.blocked() : 0;
        return credit.mayPipeline()
                ? Math.max(
                        1,
                        Math.min(
                                credit.messages(),
                                Math.min(
                                        supply.messages() + successors,
                                        credit.member().leases.messagesIn(credit.bytes()))))
                : credit.messages();
    }

    /** Must be called for each lease command of the partition, whichever planner has proposed it. */
    void endIsolationWait() {
        noEligibleMemberSince = OptionalLong.empty();
    }

    private Optional<Backlog> backlogIn(Topic topic) {
        return context.state().backlog(queue.group(), topic, queue.partition().partition());
    }

    private int fairShare(Forecast forecast) {
        BacklogSummary summary = forecast.summary();
        if (summary.blocked() > BLOCKED_FEW) {
            return 1;
        }
        long each = (summary.ready() + forecast.unread()) / Math.max(1, members.size());
        return Math.clamp(each, 1, QueueContext.MESSAGES_MAX);
    }

    /**
     * Chooses the members that the partition's next lease command serves. If
     * there are enough messages for all members, the command gives full batches to a few members, and later commands
     * serve the rest. This is cheaper than a small batch for every member, because each batch has the overhead of
     * dozens of messages.
     */
    private List<MemberCredit> choose(
            Supply supply, List<MemberCredit> withCredit, GroupSettings settings, int permits) {
        List<MemberCredit> fitting = new ArrayList<>();
        int left = supply.messages();
        int permitsLeft = permits;
        for (MemberCredit credit : withCredit) {
            if (credit.held() < supply.summary.heldMax()) {
                MemberCredit permitted = credit.atMost(permitsLeft);
                fitting.add(permitted);
                permitsLeft -= permitted.messages();
                left -= Math.min(credit.messages(), supply.fairShare);
                if (left <= 0 || permitsLeft == 0 || fitting.size() == QueueContext.MESSAGES_MAX) {
                    break;
                }
            }
        }
        if (!fitting.isEmpty()) {

            return fitting;
        }
        // The next message is a suspected poison message, and every member holds too many messages to receive it. Stop
        // leasing to the least loaded member until it has settled enough of its messages. After one lease duration,
        // give it the suspect anyway: the messages that it has held for so long evidently do not crash it.
        MemberCredit leastLoaded = Collections.min(withCredit, Comparator.comparingInt(MemberCredit::held));
        withCredit.remove(leastLoaded);
        long since = noEligibleMemberSince.orElse(context.nanoTime());
        noEligibleMemberSince = OptionalLong.of(since);
        boolean isOverdue = context.nanoTime() - since
                > Math.min(
                        settings.lease().toNanos(), leastLoaded.member().lease().toNanos());
        return isOverdue && leastLoaded.isNewBatch()
                ? List.of(leastLoaded.holdingNothing().atMost(permits))
                : List.of();
    }

    private CompletableFuture<List<List<Granted>>> admit(
            Topic topic,
            Supply supply,
            List<LeaseDemand> demands,
            boolean hasMissed,
            Function<Admission, CompletableFuture<List<List<Granted>>>> submit) {
        try {
            Optional<SegmentNotCachedException> miss = findDownloadOfFirstReady(topic, hasMissed);
            if (miss.isPresent()) {
                return CompletableFuture.failedFuture(miss.get());
            }
            int missing = demands.stream().mapToInt(LeaseDemand::messagesMax).sum() - supply.summary.ready();
            int readAhead = context.memory().mayReadAhead() ? QueueContext.MESSAGES_MAX : StateMemory.OPEN_ASSURED;
            int wanted = Math.min(supply.unread, Math.max(missing, readAhead));

            boolean hasOtherWork = supply.summary.ready() > 0 || supply.summary.isDue();
            if (missing <= 0 || wanted <= 0) {
                return submit.apply(Admission.NONE);
            }
            ReadResult<CompletableFuture<List<List<Granted>>>> admitted =
                    context.intake().admit(topic, queue, supply.summary, supply.pending, wanted, hasOtherWork, submit);
            return admitted instanceof ReadResult.Downloading<?> downloading
                    ? CompletableFuture.failedFuture(downloading.miss())
                    : admitted.orThrow();
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns the download that the first ready message needs, if it needs one. Finding that message can
     * scan the backlog, so a partition without tiered segments is checked only after a cache miss. For a redriven
     * message stored in a tiered dead-letter topic, the first miss therefore occurs at its delivery.
     */
    private Optional<SegmentNotCachedException> findDownloadOfFirstReady(Topic topic, boolean hasMissed) {
        boolean isTiered = context.state()
                .log(queue.partition())
                .filter(log -> log.tier().bytes() > 0)
                .isPresent();
        if (!isTiered && !hasMissed) {
            return Optional.empty();
        }
        return backlogIn(topic)
                .flatMap(backlog ->
                        backlog.items().list(Status.READY, 0, 1).stream().findFirst())
                .flatMap(first -> context.records().findDownload(first.content()));
    }
}
