package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.Status;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.DamageReport;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A dispatcher's state for one partition. Handles the results of its lease commands. Confined to the dispatcher's executor. */
final class PartitionSource {

    /** How long a partition is skipped after a lease command has failed. */
    private static final long BACKOFF_NANOS = Duration.ofMillis(200).toNanos();

    final QueueId queue;
    final PlainLeasePlanner plainPlanner;
    final LeasePlanner planner;
    final LeasePipeline pipeline;

    /** Set by a cache miss, and null again once the partition has leased messages or has none to offer. */
    AwaitedDownload download;

    private final QueueContext context;
    private final Topic topic;
    private final Set<Member> members;
    private final SerialQueueExecutor executor;
    private OptionalLong failedAt = OptionalLong.empty();

    /** @param members the dispatcher's members, the one that has waited longest first */
    PartitionSource(
            QueueContext context,
            Topic topic,
            QueueId queue,
            Set<Member> members,
            LeasePlanner planner,
            SerialQueueExecutor executor) {
        this.context = context;
        this.topic = topic;
        this.queue = queue;
        this.members = members;
        this.planner = planner;
        this.executor = executor;
        this.plainPlanner = new PlainLeasePlanner(context, queue, members);
        this.pipeline = new LeasePipeline(context);
    }

    Optional<Backlog> backlog() {
        return context.state().backlog(queue.group(), topic, queue.partition().partition());
    }

    boolean isBackingOff() {
        return failedAt.isPresent() && context.nanoTime() - failedAt.getAsLong() < BACKOFF_NANOS;
    }

    /** Returns whether a full disk keeps all ready messages out of their segment, so that a lease would be in vain. */
    boolean awaitsSegmentWrite(Backlog backlog, BacklogSummary summary) {
        return summary.ready() > 0
                && pipeline.isEmpty()
                && summary.next() > logEnd()
                && backlog.items().list(Status.READY, 0, 1).stream().allMatch(first -> first.offset() >= logEnd());
    }

    private long logEnd() {
        return context.state().log(queue.partition()).map(SegmentLog::end).orElse(Long.MAX_VALUE);
    }

    /**
     * Returns whether the result of a lease command is too hard to foresee, so that the next command must wait for it.
     *
     * @param isSelective whether the dispatcher chooses the messages, and so must itself keep keys and priorities in order
     */
    boolean needsSerialLeases(Backlog backlog, BacklogSummary summary, boolean isSelective) {
        boolean mayHaveSuspects = summary.isDue() || summary.heldMax() < Integer.MAX_VALUE;
        boolean mayNeedDownload = download != null
                || context.state()
                        .log(queue.partition())
                        .filter(log -> log.tier().bytes() > 0)
                        .flatMap(log -> log.tier().findEvicted(Math.max(log.start(), backlog.firstUnsettled())))
                        .isPresent();
        return mayHaveSuspects
                || mayNeedDownload
                || summary.isCircuitOpen()
                || context.intake().needsBypass(summary)
                || (isSelective
                        && (backlog.hasKeys()
                                || pipeline.admitsKeys()
                                || !context.state()
                                        .priorities(topic, queue.partition())
                                        .isEmpty()));
    }

    /** @param affected the members to notify if the command fails */
    void track(LeaseProposal proposal, Forecast basis, List<MemberCredit> affected, Permits permits) {
        List<MemberLeases.Pending> leases = new ArrayList<>();
        for (LeaseDemand demand : proposal.demands()) {
            Member member = proposal.chosen().get(leases.size()).member();
            leases.add(member.leases.add(topic, queue, demand, executor));
            moveToBack(member);
        }
        LeasePipeline.InFlight command = pipeline.add(proposal, leases);
        plainPlanner.endIsolationWait();
        Consumer<List<List<Granted>>> returnPermits = permits.spendOn(proposal.demands());
        var _ = proposal.result()
                .whenCompleteAsync(
                        (granted, failure) -> {
                            returnPermits.accept(failure == null ? granted : List.of());
                            if (!basis.pending().areAppendedAsPredicted()) {
                                pipeline.mispredicted(command);
                                planner.startOver();
                            }

                            if (failure == null) {
                                applied(command, granted, basis);
                            } else {
                                failed(command, failure, basis, affected);
                            }
                            pipeline.remove(command);
                        },
                        executor);
    }

    private void moveToBack(Member member) {
        if (members.remove(member)) {
            members.add(member);
        }
    }

    private void applied(LeasePipeline.InFlight command, List<List<Granted>> granted, Forecast basis) {
        if (command.leases.stream().noneMatch(MemberLeases.Pending::isAbandoned)) {
            download = null;
        }
        if (!command.proposal.admission().assumedBatches().isEmpty()) {
            long early = granted.stream()
                    .flatMap(List::stream)
                    .filter(each -> basis.pending().contains(each.offset()))
                    .count();
            context.delivery().listener().leasedWithAppend(early);
        }
        for (int i = 0; i < granted.size(); i++) {
            LeaseDemand demand = command.proposal.demands().get(i);
            LeasedBatch.Share share =
                    new LeasedBatch.Share(queue, demand.lease().id(), granted.get(i));
            if (!tryDeliver(command.leases.get(i), share, basis)
                    || share.granted().size() < demand.choices().size()) {
                pipeline.abandonAfter(command);
            }
        }
    }

    /** Returns false if some messages cannot be read yet, and go back to the queue. */
    private boolean tryDeliver(MemberLeases.Pending lease, LeasedBatch.Share share, Forecast basis) {
        if (lease.isAbandoned() || share.granted().isEmpty()) {
            lease.granted(share);
            return true;
        }
        // A command can run out of messages. Put this member behind those that got none.
        moveToBack(lease.member());
        // The check before the lease covered neither later shares nor messages whose delay has just ended.
        Optional<SegmentNotCachedException> miss =
                context.records().findDownload(share.granted().get(0).content());
        if (miss.isPresent()) {
            lease.drop();
            awaitDownload(
                    miss.get(),
                    backlog().map(context::summaryOf).orElse(basis.summary()),
                    context.settle(topic, queue, share.released()));
            return false;
        }
        LeasedBatch.Share written = withoutUnwritten(share);
        lease.granted(withoutDamaged(written, lease.member()));
        return written.granted().size() == share.granted().size();
    }

    /** Releases the messages that were leased with their append, but that a full disk keeps out of their segment. */
    private LeasedBatch.Share withoutUnwritten(LeasedBatch.Share share) {
        long end = logEnd();
        if (share.granted().stream().allMatch(each -> each.offset() < end)) {
            return share;
        }
        failedAt = OptionalLong.of(context.nanoTime());
        List<MessageSettlement> unwritten =
                share.filter(each -> each.offset() >= end).released();
        context.delivery().listener().releasedUndelivered(unwritten.size());
        context.settleInBackground(topic, queue, unwritten);
        return share.filter(each -> each.offset() < end);
    }

    /** Skips the partition until a download has ended and the messages that needed it are back in the queue. */
    private void awaitDownload(SegmentNotCachedException miss, BacklogSummary summary, CompletableFuture<?> released) {
        CompletableFuture<Void> nextAttempt = CompletableFuture.allOf(DownloadWaits.untilNextAttempt(miss), released);
        download = new AwaitedDownload(miss, summary, nextAttempt);
        var _ = nextAttempt.whenComplete((done, failure) -> executor.wake());
    }

    /**
     * Parks the messages that are known to be damaged and returns the rest. A receive call can then continue with later
     * messages instead of returning nothing.
     */
    private LeasedBatch.Share withoutDamaged(LeasedBatch.Share share, Member member) {
        if (context.records().damaged().isEmpty()) {
            return share;
        }
        Map<Boolean, List<Granted>> byDamage = share.granted().stream()
                .collect(Collectors.partitioningBy(each -> context.records().isDamaged(each.content())));
        List<MessageSettlement> parked = byDamage.get(true).stream()
                .map(each -> DamageReport.park(each.offset(), share.leaseId()))
                .toList();
        if (!parked.isEmpty()) {
            member.withdrawals.add(queue, context.settleAll(topic, share.queue(), parked));
        }
        return new LeasedBatch.Share(share.queue(), share.leaseId(), byDamage.get(false));
    }

    private void failed(LeasePipeline.InFlight command, Throwable cause, Forecast basis, List<MemberCredit> affected) {
        command.leases.forEach(MemberLeases.Pending::drop);
        pipeline.abandonAfter(command);
        if (Failures.cause(cause) instanceof SegmentNotCachedException miss) {
            awaitDownload(miss, basis.summary(), CompletableFuture.completedFuture(null));
            return;
        }
        download = null;
        failedAt = OptionalLong.of(context.nanoTime());
        BrokerException reason = Failures.toBrokerException(cause, "messages cannot be leased");
        boolean isInDoubt = reason.reason() == Reason.OUTCOME_UNKNOWN;
        affected.forEach(credit -> credit.member()
                .leaseFailed(isInDoubt ? BrokerException.notLeading("the leader has changed; retry") : reason));
        if (isInDoubt) {
            Set<Lease> leases =
                    command.proposal.demands().stream().map(LeaseDemand::lease).collect(Collectors.toSet());
            var _ = context.host()
                    .caughtUp()
                    .whenCompleteAsync((done, failure) -> releaseUndelivered(leases), executor);
        }
    }

    /**
     * Called after a lease command ended with an unknown outcome. The command may have leased messages that no consumer
     * received, so this method releases them. Otherwise they would wait until their leases expire, and each would lose
     * a delivery attempt.
     */
    private void releaseUndelivered(Set<Lease> leases) {
        backlog()
                .ifPresent(backlog -> context.settleInBackground(
                        topic,
                        queue,
                        backlog.items().leasedUnder(leases::contains).stream()
                                .map(item -> new MessageSettlement(
                                        item.offset(),
                                        item.lease().orElseThrow().id(),
                                        SettlementAction.RELEASE))
                                .toList()));
    }
}
