package io.mq.core.queue.lease;

import io.mq.batch.Priority;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.MessageChooser;
import io.mq.core.backlog.MessageChooser.KeyAffinity;
import io.mq.core.backlog.MessageChooser.Result;
import io.mq.core.backlog.MessageChooser.Stop;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.error.BrokerException;
import io.mq.core.filter.Filter;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PendingRecords;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.queue.lease.Member.MemberCredit;
import io.mq.core.queue.scan.QueueScans;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Plans the lease commands of one partition while some member has a {@link Selection}. The state machine cannot read
 * headers, so these commands name their messages. Confined to the dispatcher's executor, and may block on the disk.
 */
final class LeasePlanner {
    private final QueueContext context;
    private final QueueScans scans;
    private final QueueId queue;
    private final Collection<Member> members;
    private final Runnable planAgain;
    private final Runnable searchAgain;
    private final Map<Selection, SelectionIndex> indexes = new HashMap<>();

    /** Whether a member had credit left after the last round, but no matching message. */
    private boolean wantsMore;

    private long turns;

    /**
     * @param members a live view of the dispatcher's members
     * @param planAgain requests another round, after other tasks have had their turn
     * @param searchAgain runs instead of {@code planAgain} if the round has used up its budget
     */
    LeasePlanner(
            QueueContext context,
            QueueScans scans,
            QueueId queue,
            Collection<Member> members,
            Runnable planAgain,
            Runnable searchAgain) {
        this.context = context;
        this.scans = scans;
        this.queue = queue;
        this.members = members;
        this.planAgain = planAgain;
        this.searchAgain = searchAgain;
    }

    void remove(Member member) {
        indexes.computeIfPresent(member.request.selection(), (selection, index) -> index.remove(member) ? null : index);
        wantsMore = false;
        context.intake().setSearching(queue, false);
    }

    /** Discards all test results, because some were for messages that did not get their predicted offsets. */
    void startOver() {
        indexes.values().forEach(SelectionIndex::invalidate);
    }

    private SelectionIndex indexOf(Member member) {
        SelectionIndex index = indexes.computeIfAbsent(
                member.request.selection(), selection -> new SelectionIndex(selection, context.memory()));
        index.add(member);
        return index;
    }

    /** Returns the highest priority that the partition may have for the members that want priority order. */
    int highestPriority(Topic topic, Backlog backlog, BacklogSummary summary, List<MemberCredit> credits) {
        SelectionScan scan =
                new SelectionScan(context, topic, backlog, backlog.lookahead(Admission.NONE), PendingRecords.NONE);
        QueueScans.Unread unread = scans.unread(topic, backlog, summary, scan.lookahead.end());
        List<SelectionIndex> byPriority = credits.stream()
                .map(MemberCredit::member)
                .filter(member -> member.request.selection().isByPriority())
                .map(this::indexOf)
                .distinct()
                .toList();
        int highest = Priority.NONE;
        try {
            for (SelectionIndex index : byPriority) {
                index.advance(scan, context.state().filter(queue.group()));
                boolean isUnknown = index.isBehind(scan) && scan.findDownload().isEmpty();
                highest = Math.max(
                        highest,
                        isUnknown ? Priority.MAX : SelectionIndex.priorityOf(scan.lookahead.firstRank(index.matches)));
            }
        } catch (BrokerException e) {
            // The partition's own round reports the failure.
            return Priority.MAX;
        }
        // A partition that may not be waited for gets no turn while others are more urgent, so its search starts here.
        if (unread.priority() > Math.max(highest, unread.awaited())) {
            scans.searchAbove(topic, backlog, highest);
        }
        return Math.max(highest, unread.awaited());
    }

    /** Runs one round. Returns empty if no command was needed. A failure to read yields a failed proposal. */
    Optional<LeaseProposal> propose(
            Topic topic,
            Backlog backlog,
            Forecast forecast,
            List<MemberCredit> credits,
            RetryPolicy retries,
            int messagesMax,
            PartitionRanking ranking) {
        Round round = new Round(topic, backlog, forecast, credits, retries, messagesMax, ranking);
        try {
            CompletableFuture<List<List<Granted>>> result = round.run();
            return round.hasSubmitted || round.miss != null
                    ? Optional.of(new LeaseProposal(round.chosen, round.demands, round.admitted, result))
                    : Optional.empty();
        } catch (BrokerException e) {
            return Optional.of(
                    new LeaseProposal(List.of(), List.of(), Admission.NONE, CompletableFuture.failedFuture(e)));
        }
    }

    private final class Round {
        final List<MemberCredit> chosen = new ArrayList<>();
        final List<LeaseDemand> demands = new ArrayList<>();
        Admission admitted = Admission.NONE;
        boolean hasSubmitted;

        private final Topic topic;
        private final Backlog backlog;
        private final Forecast forecast;
        private final BacklogSummary summary;
        private final List<MemberCredit> credits;
        private final RetryPolicy retries;
        private final PartitionRanking ranking;
        private final long unread;
        private final int capacity;

        /** The number of members with credit for each selection, the longest waiting first. */
        private final Map<Selection, Integer> competitors = new LinkedHashMap<>();

        /** How many new keys each member may take, for the selections whose members have new keys to divide. */
        private final Map<Selection, Integer> keyShares = new HashMap<>();

        /** The header digests of the messages that this round admits, which save the indexes a second read. */
        private int[] headerDigests = {};

        private SelectionScan scan;
        private QueueScans.Unread urgent = QueueScans.Unread.NONE;
        private int messagesLeft;

        /** The lowest priority that is the best on offer for some member. The log must be searched for higher ones. */
        private int lowestOffered = Priority.MAX;

        /** The download that some member needs, or null. It does not keep the other members from being served. */
        private SegmentNotCachedException miss;

        Round(
                Topic topic,
                Backlog backlog,
                Forecast forecast,
                List<MemberCredit> credits,
                RetryPolicy retries,
                int messagesMax,
                PartitionRanking ranking) {
            this.topic = topic;
            this.backlog = backlog;
            this.forecast = forecast;
            this.summary = forecast.summary();
            this.credits = credits;
            this.retries = retries;
            this.ranking = ranking;
            this.unread = forecast.unread();
            this.capacity = context.intake().searchCapacity(summary, unread);
            this.messagesLeft = Math.min(messagesMax, Math.min(summary.allowance(), QueueContext.MESSAGES_MAX));
        }

        CompletableFuture<List<List<Granted>>> run() {
            for (MemberCredit credit : credits) {
                Selection selection = credit.member().request.selection();
                competitors.merge(selection, 1, Integer::sum);
                indexOf(credit.member());
            }
            boolean readsLog =
                    capacity > 0 && (wantsMore || summary.withoutEarly().ready() < QueueContext.MESSAGES_MAX);
            CompletableFuture<List<List<Granted>>> result = readsLog ? admitAndSubmit() : submit(Admission.NONE);
            if (!hasSubmitted && miss != null) {
                return CompletableFuture.failedFuture(miss);
            }
            if ((wantsMore && capacity > 0 && !readsLog)
                    || competitors.keySet().stream().map(indexes::get).anyMatch(index -> index.isBehind(scan))) {
                (scan.hasBudget() ? planAgain : searchAgain).run();
            }
            return result;
        }

        private CompletableFuture<List<List<Granted>>> admitAndSubmit() {
            headerDigests = new int[capacity];
            ReadResult<CompletableFuture<List<List<Granted>>>> read = context.intake()
                    .admitObserved(topic, queue, summary, forecast.pending(), capacity, this::digest, this::submit);
            if (read instanceof ReadResult.Downloading<?> downloading) {
                miss = downloading.miss();
                return submit(Admission.NONE);
            }
            return read.orThrow();
        }

        private void digest(Stored stored, long offset) {
            headerDigests[(int) (offset - summary.next())] = SelectionIndex.digestOf(stored.record());
        }

        private CompletableFuture<List<List<Granted>>> submit(Admission admission) {
            admitted = admission;
            scan = new SelectionScan(
                    context, topic, backlog, backlog.lookahead(forecast.admittingWith(admission)), forecast.pending());
            scan.lookahead.describeArrivals(summary.next(), headerDigests);
            // Ask before the indexes advance, so that they contain whatever a finished search has admitted.
            if (competitors.keySet().stream().anyMatch(Selection::isByPriority)) {
                urgent = scans.unread(topic, backlog, summary, scan.lookahead.end());
            }
            List<SelectionIndex> inTurn = competitors.keySet().stream()
                    .map(indexes::get)
                    .sorted(Comparator.comparingLong(index -> index.lastTurn))
                    .toList();
            Filter groupFilter = context.state().filter(queue.group());
            for (SelectionIndex index : inTurn) {
                if (scan.hasBudget()) {
                    index.lastTurn = ++turns;
                }
                index.advance(scan, groupFilter);
            }
            miss = scan.findDownload().orElse(miss);
            wantsMore = false;
            scan.lookahead.choose(this::serveAll);
            if (lowestOffered < urgent.priority()) {
                scans.searchAbove(topic, backlog, lowestOffered);
            }
            dropDemandsThatNeedDownload();
            context.intake().setSearching(queue, wantsMore && unread > 0);
            hasSubmitted = !demands.isEmpty() || admission.to() > admission.from() || summary.isDue();
            return hasSubmitted
                    ? context.lease(topic, queue, retries, admission, demands)
                    : CompletableFuture.completedFuture(List.of());
        }

        /** A message can match without being read. Its lease would be released at once, and then be proposed again. */
        private void dropDemandsThatNeedDownload() {
            for (int i = demands.size() - 1; i >= 0; i--) {
                Optional<SegmentNotCachedException> download = scan.lookahead
                        .find(demands.get(i).choices().get(0).offset())
                        .flatMap(first -> context.records().findDownload(first.content()));
                if (download.isPresent()) {
                    miss = download.get();
                    demands.remove(i);
                    chosen.remove(i);
                }
            }
        }

        private void serveAll(MessageChooser chooser) {
            chooser.exclude(forecast.isChosen().or(offset -> offset >= scan.readableEnd));
            if (chooser.hasKeys()) {
                divideNewKeys(chooser);
            }
            // Members that divide new keys swap places only with each other, so other selections keep their turns.
            Map<Selection, Iterator<MemberCredit>> reordered = new HashMap<>();
            for (MemberCredit credit : credits) {
                Selection selection = credit.member().request.selection();
                MemberCredit next = keyShares.containsKey(selection)
                        ? reordered.computeIfAbsent(selection, this::inKeyTurn).next()
                        : credit;
                serve(chooser, next);
            }
        }

        /**
         * Members without credit count too, because they may be about to ask. Nothing is reserved for them: the next
         * round divides the remaining keys again.
         */
        private void divideNewKeys(MessageChooser chooser) {
            Map<Selection, Integer> memberCounts = new HashMap<>();
            members.forEach(member -> memberCounts.merge(member.request.selection(), 1, Integer::sum));
            for (Selection selection : competitors.keySet()) {
                SelectionIndex index = indexes.get(selection);
                int memberCount = memberCounts.get(selection);
                int newKeys = selection.hasKeyAffinity() && memberCount > 1
                        ? chooser.countNewKeys(index.matches, index.owners::isNew, QueueContext.MESSAGES_MAX)
                        : 0;
                if (newKeys > 0) {
                    keyShares.put(selection, Math.max(1, newKeys / memberCount));
                }
            }
        }

        private Iterator<MemberCredit> inKeyTurn(Selection selection) {
            KeyOwners owners = indexes.get(selection).owners;
            return credits.stream()
                    .filter(credit -> credit.member().request.selection().equals(selection))
                    .sorted(Comparator.comparing(MemberCredit::member, owners.turnOrder()))
                    .iterator();
        }

        private void serve(MessageChooser chooser, MemberCredit credit) {
            Member member = credit.member();
            Selection selection = member.request.selection();
            SelectionIndex index = indexes.get(selection);
            // Further messages may have returned before the chooser took the lock.
            index.invalidateReturned(scan);
            boolean isBehind = index.isBehind(scan);
            int partition = queue.partition().partition();
            // This round's command returns the due messages to the queue. Later messages must not overtake them.
            boolean awaitsTimeouts = summary.isDue() && !member.timeoutsProcessed.get(partition);
            member.timeoutsProcessed.set(partition);
            if (awaitsTimeouts || messagesLeft == 0 || (isBehind && selection.isByPriority())) {
                if (miss == null && !summary.isCircuitOpen()) {
                    ranking.defer(member);
                }
                return;
            }
            long waiting = unread + summary.ready() + summary.blocked();
            long fairShare = Math.max(1, -Math.floorDiv(-waiting, competitors.get(selection)));
            LeaseDemand demand = credit.demand((int) Math.min(fairShare, Math.min(credit.messages(), messagesLeft)));
            KeyAffinity affinity =
                    index.owners.affinityOf(member, keyShares.getOrDefault(selection, Integer.MAX_VALUE));
            // JMS consumers use key affinity, and rely on the order of the log.
            OptionalInt turnDistance = selection.hasKeyAffinity()
                    ? OptionalInt.empty()
                    : context.intake().turnDistance(summary);
            Result result = chooser.choose(
                    demand,
                    retries,
                    index.matches,
                    affinity,
                    selection.hasKeyAffinity() ? Optional.of(member::continues) : Optional.empty(),
                    rankLimits(member),
                    turnDistance);
            if (selection.isByPriority() && result.firstRank().isPresent()) {
                lowestOffered = Math.min(lowestOffered, SelectionIndex.priorityOf(result.firstRank()));
            }
            boolean isIsolated = result.stop() == Stop.SUSPECT || result.stop() == Stop.LAST_ATTEMPT;
            wantsMore |= result.stop() == Stop.NO_MATCH && !isBehind;
            if (!result.choices().isEmpty()) {
                chosen.add(credit);
                demands.add(demand.of(result.choices()));
                messagesLeft -= result.choices().size();
                if (selection.hasKeyAffinity()) {
                    index.owners.assign(member, result.keys());
                }
            } else if (result.stop() == Stop.OUTRANKED) {
                ranking.defer(member);
            } else if (isIsolated && member.isExemptFromIsolation(credit.held(), result.stop() == Stop.LAST_ATTEMPT)) {
                serve(chooser, credit.holdingNothing());
            } else if (isIsolated || (!isBehind && hasSeenAll())) {
                member.exhaustedPartitions.set(partition);
            }
        }

        /** Without priority order, all matches have the first rank, and so pass any limits. */
        private MessageChooser.RankLimits rankLimits(Member member) {
            return new MessageChooser.RankLimits(
                    SelectionIndex.rankOf(Math.max(urgent.awaited(), ranking.awaitedBy(member))),
                    SelectionIndex.rankOf(ranking.highestLater()));
        }

        private boolean hasSeenAll() {
            // A forecast can overestimate what the commands in flight add.
            boolean isFull = capacity == 0 && forecast.admitting().arrivals().isEmpty();
            return isFull || scan.lookahead.end() >= summary.next() + unread;
        }
    }
}
